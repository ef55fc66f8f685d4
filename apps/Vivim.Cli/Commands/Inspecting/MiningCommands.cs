using System.CommandLine;
using Vivim.Cli.Output;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Inspecting;

/// <summary><c>vivim chain watch|checkpoint|adopt|keep</c>: what only a mined chain has.</summary>
internal static class MiningCommands
{
    public static IEnumerable<Command> All(CommandRunner vivim) =>
        [Watch(vivim), Checkpoint(vivim), Adopt(vivim), Keep(vivim)];

    /// <summary>The mining part of a status, for <c>--json</c>.</summary>
    public static object? View(V1.MiningStatus? mining) => mining is null ? null : new
    {
        head = View(mining.Head),
        finalityDepth = mining.FinalityDepth,
        nextWork = mining.NextWork,
        intervalMs = mining.IntervalMs,
        pause = mining.Pause.Length > 0 ? mining.Pause : null,
        conflict = View(mining.Conflict),
    };

    /// <summary>Where a pending transaction is, for <c>--json</c>.</summary>
    public static object? View(V1.Inclusion? inclusion) => inclusion is null
        ? null
        : new { block = View(inclusion.Block), depth = inclusion.Depth, finalityDepth = inclusion.FinalityDepth };

    public static string? Describe(V1.MiningStatus? mining) => mining is null
        ? null
        : $"{mining.Head?.Height}, final at a depth of {mining.FinalityDepth}; total work {mining.Head?.TotalWork}"
            + (mining.Pause.Length > 0 ? $"; mining pauses: {mining.Pause}" : "");

    public static string? Describe(V1.Inclusion? inclusion) => inclusion is null
        ? null
        : $"in block {inclusion.Block?.Height}, {inclusion.Depth} of {inclusion.FinalityDepth} deep";

    public static string? Describe(V1.BranchConflict? conflict) => conflict is null
        ? null
        : $"{conflict.Stage}, after height {conflict.Common?.Height}, with the branch of {conflict.Rival?.BlockId}";

    private static Command Watch(CommandRunner vivim)
    {
        var count = new Option<ulong>("--count")
        {
            Description = "Stop after this many lines; 0 never stops",
            HelpName = "N",
        };
        var command = new Command("watch", "Follow a mined chain's head and its reorganisations") { count };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var shown = 0UL;
            V1.MinedBlock? last = null;
            await foreach (var move in context.Client.WatchHeadsAsync(cancellationToken))
            {
                // The node also reports each final block, a moment after the head that has made it final.
                if (move.Head is null || move.Head.Equals(last)) continue;
                last = move.Head;
                Show(context.Terminal, move);
                if (++shown == context.Arguments.GetValue(count)) break;
            }

            return ExitCodes.Success;
        });
    }

    private static void Show(Terminal terminal, V1.WatchHeadsResponse move)
    {
        var reorg = move.Reorganisation;
        var view = new
        {
            head = View(move.Head),
            finalHeight = move.FinalHeight,
            reorganisation = reorg is null ? null : new { from = View(reorg.From), common = View(reorg.Common) },
        };
        var news = reorg is null ? "" : $", reorganised from {reorg.From?.Height} back to {reorg.Common?.Height}";
        terminal.ShowLine(view, $"head {move.Head.Height} {move.Head.BlockId}, final {move.FinalHeight}{news}");
    }

    private static Command Checkpoint(CommandRunner vivim)
    {
        var height = new Option<ulong>("--height")
        {
            Description = "The block's height; 0 is the last final one",
            HelpName = "N",
        };
        var target = new Option<FileInfo>("--output", "-o")
        {
            Description = "The file to write",
            HelpName = "FILE",
            Required = true,
        };
        var trusted = GenesisCommand.Trusted();
        var command = new Command("checkpoint", "Verify that a block is final, and save it for checking proofs offline")
        {
            height, target, trusted,
        };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var file = context.Arguments.GetRequiredValue(target);
            OutputFile.RequireNew(file);
            var genesis = await GenesisCommand.TrustedOrNodesAsync(
                context, context.Arguments.GetValue(trusted), cancellationToken);
            var facts = await ProofCommands.RefuseMalformedAsync(
                () => context.Client.ProveBlockAsync(context.Arguments.GetValue(height), genesis, cancellationToken));
            OutputFile.Write(file, facts.File.ToBytes());
            var header = facts.Header;
            var totalWork = facts.Checkpoint?.TotalWork.ToString();
            context.Terminal.Show(
                new { height = header.Height, blockId = header.Id.ToString(), totalWork, file = file.FullName },
                ("height", header.Height),
                ("block", header.Id),
                ("total work", totalWork),
                ("written to", file.FullName));
            return ExitCodes.Success;
        });
    }

    private static Command Adopt(CommandRunner vivim)
    {
        var id = new Argument<string>("ID")
        {
            Description = "The other branch's head, as 'vivim status' prints it; 8 digits will do",
        };
        var command = new Command("adopt", "In a finality conflict, give up this node's branch for the heavier one") { id };
        return vivim.Operate(command, (client, key) => client.OperateMining(key), async (mining, context, cancellationToken) =>
        {
            var conflict = (await mining.AdoptAsync(context.Arguments.GetRequiredValue(id), cancellationToken)).Conflict;
            context.Terminal.ShowLine(
                new { conflict = View(conflict) },
                $"the node gives up its blocks after height {conflict?.Common?.Height}, and stops");
            context.Terminal.Remark($"Start it again, unless a supervisor does. It then gets the other branch from its peers.");
        });
    }

    private static Command Keep(CommandRunner vivim)
    {
        var command = new Command("keep", "In a finality conflict, go on with this node's branch");
        return vivim.Operate(command, (client, key) => client.OperateMining(key), async (mining, context, cancellationToken) =>
        {
            var conflict = (await mining.KeepAsync(cancellationToken)).Conflict;
            var verb = conflict?.Stage == "KEPT" ? "never follows" : "no longer waits for";
            context.Terminal.ShowLine(
                new { conflict = View(conflict) }, $"the node goes on, and {verb} the branch of {conflict?.Rival?.BlockId}");
        });
    }

    private static object? View(V1.MinedBlock? block) => block is null
        ? null
        : new { height = block.Height, blockId = block.BlockId, timeMs = block.TimeMs, totalWork = block.TotalWork };

    private static object? View(V1.BranchConflict? conflict) => conflict is null
        ? null
        : new { stage = conflict.Stage, common = View(conflict.Common), own = View(conflict.Own), rival = View(conflict.Rival) };
}

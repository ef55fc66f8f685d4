using System.CommandLine;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Output;
using Vivim.Cli.Usage;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Filtering;

/// <summary><c>vivim block</c>.</summary>
internal static class BlockCommand
{
    private const string Remarks = """
        A block mutes the person, withholds their messages, and hides replies to them and quotes of them. For everybody at
        your operator, they no longer follow you, and their replies in your threads are hidden. Others can infer that.

        With --public the chain also refuses their follows, mentions, replies, quotes, reposts and reactions, at every
        operator. Everybody can see such a block, even after you have lifted it. --undo lifts both kinds.
        """;

    /// <param name="show">The chain has blocks too, and its command shares the word.</param>
    public static Command Build(CommandRunner vivim, Command show)
    {
        var who = IdentityCommands.Who();
        who.Arity = ArgumentArity.ZeroOrOne;
        var isPublic = new Option<bool>("--public") { Description = "Also block on the chain, which everybody can see" };
        var isQuiet = new Option<bool>("--quiet") { Description = "Change only what you see and receive, so that nobody can tell" };
        var undo = SocialArguments.Undo("End it");
        var command = new ExplainedCommand("block", "Keep somebody away from you and your threads; or show a block", Remarks)
        {
            who, isPublic, isQuiet, undo, show,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(isPublic) && result.GetValue(isQuiet)) result.AddError("give --public or --quiet, not both");
        });
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var did = await context.ResolveAsync(context.Arguments.GetValue(who) ?? "", cancellationToken);
            var isOn = !context.Arguments.GetValue(undo);
            var value = context.Arguments.GetValue(isQuiet) ? BlockValues.Quiet : BlockValues.Confirmed;

            // The private block comes first, so that it holds even if the chain refuses the public one.
            await PreferenceCommands.PreferAsync(context, V1.PreferenceKind.Block, $"{did}", isOn ? value : "", cancellationToken);
            var isOnChain = isOn && context.Arguments.GetValue(isPublic);
            if (isOnChain || !isOn) await SetPublicAsync(context, did, isOnChain, cancellationToken);
            context.Terminal.ShowLine(
                new { did = $"{did}", isOn, isPublic = isOnChain }, $"block {did}: {(isOnChain ? "public" : isOn ? "on" : "off")}");
            if (isOn && !isOnChain && value == BlockValues.Confirmed)
            {
                context.Terminal.Remark($"They leave your followers and threads at this operator, so others can infer the block.");
            }

            return ExitCodes.Success;
        });
    }

    /// <summary>Sends only a change. An unblock that fails would still show everybody whom it was about.</summary>
    private static async Task SetPublicAsync(CommandContext context, Did blocked, bool isWanted, CancellationToken cancellationToken)
    {
        var hasRules = (await context.Client.GetStatusAsync(cancellationToken)).RulesVersion >= RepostAction.RulesVersion;
        if (!hasRules && !isWanted) return;

        using var key = context.OpenKey();
        var person = await context.PersonAsync(key, cancellationToken);
        var stateKey = SocialKey.Block(person.Did, blocked);
        var isPresent = (await ProofCommands.LatestFactAsync(context, stateKey, cancellationToken)).ValueOf(stateKey) is not null;
        if (isWanted && !isPresent) await person.BlockPubliclyAsync(blocked, cancellationToken);
        if (!isWanted && isPresent) await person.UnblockPubliclyAsync(blocked, cancellationToken);
    }
}

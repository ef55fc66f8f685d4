using System.CommandLine;
using Microsoft.Data.Sqlite;
using Vivim.Cli.Output;
using Vivim.Cli.Usage;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Inspecting;

/// <summary>
/// <c>vivim chain verify</c>: downloads every block, checks every signature and rule, and recomputes receipts, events and state.
/// </summary>
internal static class ChainVerifyCommand
{
    private const string Remarks = """
        It downloads every block, and also adds up all tokens. It needs room on a disk for the state that it builds,
        and fails with BLOCK_PRUNED if the node lacks the first blocks.
        """;

    private sealed record Verified(ChainVerifier Chain, long Transactions, string NodeStateRoot);

    public static Command Build(CommandRunner vivim)
    {
        var trusted = GenesisCommand.Trusted();
        var command = new ExplainedCommand("verify", "Re-execute the whole chain here and compare the state", Remarks)
        {
            trusted, ScratchFolder.Option,
        };
        var verify = vivim.Run(command, async (context, cancellationToken) =>
        {
            var file = context.Arguments.GetValue(trusted);
            var genesis = await GenesisCommand.TrustedOrNodesAsync(context, file, cancellationToken);
            var folder = ScratchFolder.Choose(context);
            var clock = System.Diagnostics.Stopwatch.StartNew();
            using var scratch = OpenScratch(folder);
            try
            {
                var verifier = new ChainVerifier(genesis, scratch.Store);
                var verified = await ProgressBars.RunAsync(context.Terminal, report =>
                    VerifyAsync(context, verifier, report, cancellationToken));
                return Show(context.Terminal, genesis, file is null ? "node" : "file", verified, Math.Round(clock.Elapsed.TotalSeconds, 3));
            }
            catch (RulesVersionUnknownException e)
            {
                throw new CommandFailedException("RULES_UNKNOWN", $"{e.Message}; install a newer vivim", e);
            }
            catch (SqliteException e)
            {
                throw ScratchFolder.Explain(DiskFailure.Classify(e) ?? BackupProblem.FolderUnusable, folder, e);
            }
        });
        var group = new Command("chain", "The whole chain") { verify };
        foreach (var mining in MiningCommands.All(vivim)) group.Subcommands.Add(mining);
        return group;
    }

    private static ScratchState OpenScratch(string folder)
    {
        try
        {
            return new ScratchState(folder);
        }
        catch (Exception e) when (DiskFailure.Classify(e) is { } problem)
        {
            throw ScratchFolder.Explain(problem, folder, e);
        }
    }

    /// <summary>Verifies up to a height whose state root the node states too.</summary>
    private static async Task<Verified> VerifyAsync(
        CommandContext context, ChainVerifier verifier, LoadProgress report, CancellationToken cancellationToken)
    {
        long transactions = 0;
        var status = await context.Client.GetStatusAsync(cancellationToken);
        RequireAllBlocks(status);
        while (true)
        {
            if (status.Height == verifier.Height) return new Verified(verifier, transactions, status.StateRoot);
            if (status.CertifiedHeight == verifier.Height && verifier.Height > 0)
                return new Verified(verifier, transactions, status.CertifiedStateRoot);
            await foreach (var answer in context.Client.BlocksAsync(verifier.Height + 1, watch: false, cancellationToken))
            {
                transactions += Add(verifier, answer);
                report("blocks", (long)verifier.Height, (long)Math.Max(status.Height, verifier.Height));

                // A busy chain grows faster than a status can follow it.
                if (verifier.Height == status.Height) return new Verified(verifier, transactions, status.StateRoot);
            }

            status = await context.Client.GetStatusAsync(cancellationToken);
        }
    }

    /// <summary>Said before anything is downloaded: what to do about it is not what the node's refusal of a single block says.</summary>
    private static void RequireAllBlocks(V1.GetStatusResponse status)
    {
        if (status.OldestHeight <= 1) return;
        throw new CommandFailedException(
            "BLOCK_PRUNED",
            $"this node has no blocks below height {status.OldestHeight}: "
            + "it came up from a snapshot of the state, or drops old blocks. Verifying the whole chain executes them all: "
            + "name a node that has them with --node; 'vivim status' says of each which block is its oldest. "
            + "What this node says of people can be verified without them, from the genesis: 'vivim proof follow'");
    }

    private static int Add(ChainVerifier verifier, V1.GetBlockResponse answer)
    {
        try
        {
            var (block, certificate) = (answer.Block.ToByteArray(), answer.Certificate.ToByteArray());
            var record = new BlockRecord(answer.Height, block, certificate, answer.Receipts.ToByteArray(), answer.Events.ToByteArray());
            return verifier.Add(record).Receipts.Count;
        }
        catch (Exception e) when (e is InvalidBlockException or MalformedException)
        {
            throw new CommandFailedException("BLOCK_INVALID", $"block {answer.Height} is refused: {e.Message}", e);
        }
    }

    private static int Show(Terminal terminal, GenesisFile genesis, string genesisFrom, Verified verified, double seconds)
    {
        var chain = verified.Chain;
        var matches = chain.StateRoot.ToString() == verified.NodeStateRoot;
        var supply = chain.AuditSupply();
        var view = new
        {
            chainId = genesis.ChainId,
            genesisHash = genesis.Hash.ToString(),
            genesisFrom,
            height = chain.Height,
            blockId = chain.BlockId.ToString(),
            stateRoot = chain.StateRoot.ToString(),
            nodeStateRoot = verified.NodeStateRoot,
            matches,
            transactions = verified.Transactions,
            stateKeys = chain.KeyCount,
            supply = supply?.ToString(),
            totalWork = chain.Checkpoint?.TotalWork.ToString(),
            seconds,
        };
        terminal.Show(
            view,
            ("chain", genesis.ChainId),
            ("genesis", $"{genesis.Hash} (from the {genesisFrom})"),
            ("height", chain.Height),
            ("block", chain.BlockId),
            ("total work", view.totalWork),
            ("state root", chain.StateRoot),
            ("node's root", $"{verified.NodeStateRoot} ({(matches ? "the same" : "NOT the same")})"),
            ("transactions", verified.Transactions),
            ("state", $"{chain.KeyCount} keys"),
            ("tokens", supply is { } units ? $"all add up to {TokenAmount.Format(units)}" : null),
            ("seconds", seconds));
        if (matches) return ExitCodes.Success;
        terminal.Fail(
            "STATE_ROOT_DIFFERS",
            $"the blocks give state root {chain.StateRoot} at height {chain.Height}, the node says {verified.NodeStateRoot}; "
            + "do not trust this node");
        return ExitCodes.Failure;
    }
}

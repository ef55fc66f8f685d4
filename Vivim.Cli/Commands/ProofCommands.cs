using System.CommandLine;
using Vivim.Cli.Commands.Governing;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Proofs;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary><c>vivim proof</c>: fetch the proof of a follow, a post, an anchored file or a balance, and check one offline.</summary>
internal static class ProofCommands
{
    private delegate Task<ProvenFacts> Prover(CommandContext context, GenesisFile genesis, CancellationToken cancellationToken);

    public static Command Build(CommandRunner vivim) =>
        new("proof", "Proofs that need no trust in a node") { Follow(vivim), Post(vivim), Anchor(vivim), Balance(vivim), Verify(vivim) };

    /// <summary>Reads one social key with everything committed so far. This trusts the node, since it takes the node's genesis.</summary>
    public static async Task<ProvenFacts> LatestFactAsync(CommandContext context, byte[] key, CancellationToken cancellationToken)
    {
        await context.Client.AwaitCertifiedAsync(cancellationToken);
        return await context.Client.ProveFactsAsync([key], await context.Client.GetGenesisAsync(cancellationToken), cancellationToken);
    }

    private static Command Follow(CommandRunner vivim)
    {
        var (follower, followee) = (IdentityCommands.Who("FOLLOWER"), IdentityCommands.Who("FOLLOWEE"));
        var command = new Command("follow", "Prove that somebody follows somebody, or does not") { follower, followee };
        return Fetch(vivim, command, async (context, genesis, cancellationToken) =>
        {
            var a = await context.ResolveForReadingAsync(context.Arguments.GetRequiredValue(follower), cancellationToken);
            var b = await context.ResolveForReadingAsync(context.Arguments.GetRequiredValue(followee), cancellationToken);
            return ProofFile.FromBytes((await context.Client.ProveEdgeAsync(a, b, genesis, cancellationToken)).Proof.Span).Verify(genesis);
        });
    }

    private static Command Post(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        var command = new Command("post", "Prove who wrote a post, what each revision said, and whether it is deleted") { post };
        return Fetch(vivim, command, async (context, genesis, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var id = await context.ResolveIdAsync(post, cancellationToken);
            return await context.Client.ProvePostAsync(id, genesis, context.Client.Content(key), cancellationToken);
        });
    }

    private static Command Anchor(CommandRunner vivim)
    {
        var (anchor, batch) = (IdArgument.Of(V1.IdKind.Anchor, "ANCHOR"), AnchorCommand.Batch());
        var item = new Option<FileInfo>("--item") { Description = "The file to prove", HelpName = "FILE", Required = true };
        var command =
            new Command("anchor", "Prove that a file is in an anchored batch") { anchor, batch, item };
        return Fetch(vivim, command, async (context, genesis, cancellationToken) =>
        {
            var id = await context.ResolveIdAsync(anchor, cancellationToken);
            var items = Array.ConvertAll(context.Arguments.GetRequiredValue(batch), AnchorCommand.HashOf);
            return Array.IndexOf(items, AnchorCommand.HashOf(context.Arguments.GetRequiredValue(item))) is >= 0 and var index
                ? await context.Client.ProveAnchoredAsync(id, items, index, genesis, cancellationToken)
                : throw new CommandFailedException("NOT_IN_BATCH", "the item is not one of the files");
        });
    }

    private static Command Balance(CommandRunner vivim)
    {
        var who = IdentityCommands.WhoOrSelf();
        return Fetch(vivim, new("balance", "Prove how many tokens somebody has") { who }, async (context, genesis, cancellationToken) =>
        {
            var did = await context.FindHolderAsync(context.Arguments.GetValue(who), cancellationToken);
            var proven = await context.Client.ProveBalanceAsync(did, genesis, cancellationToken);
            return ProofFile.FromBytes(proven.Proof.Span).Verify(genesis);
        });
    }

    private static Command Fetch(CommandRunner vivim, Command command, Prover prove)
    {
        var target = new Option<FileInfo?>("--output", "-o") { Description = "Write the proof to this file", HelpName = "FILE" };
        var trusted = GenesisCommand.Trusted();
        command.Add(target);
        command.Add(trusted);
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var file = context.Arguments.GetValue(target);
            OutputFile.RequireNew(file);
            var genesis = await GenesisCommand.TrustedOrNodesAsync(context, context.Arguments.GetValue(trusted), cancellationToken);
            await context.Client.AwaitCertifiedAsync(cancellationToken);
            var facts = await RefuseMalformedAsync(() => prove(context, genesis, cancellationToken));
            if (file is not null) OutputFile.Write(file, facts.File.ToBytes());
            ShowProven(context.Terminal, facts, genesis, file);
            return ExitCodes.Success;
        });
    }

    private static Command Verify(CommandRunner vivim)
    {
        var proof = new Argument<FileInfo>("FILE") { Description = "The proof" };
        var trusted = GenesisCommand.Trusted();
        trusted.Required = true;
        var checkpoint = new Option<FileInfo?>("--checkpoint")
        {
            Description = "A proof that you trust. More than a third of its validators' power must have signed this one",
            HelpName = "FILE",
        };
        var command = new Command("verify", "Check a proof without a node; exit code 1 when it is refused")
        {
            proof, trusted, checkpoint,
        };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var file = context.Arguments.GetRequiredValue(proof);
            var genesis = GenesisCommand.Read(context.Arguments.GetRequiredValue(trusted)!);
            var facts = await VerifyAsync(file, genesis);
            var known = context.Arguments.GetValue(checkpoint);
            if (known is not null) facts.RequireSignersOf(await VerifyAsync(known, genesis));
            ShowProven(context.Terminal, facts, genesis, file: null);
            var hasElections = genesis.VotingPower == GenesisFile.ProofOfStake
                || facts.File.SetChanges.Any(change => change.Skip is not null);
            if (known is null && hasElections)
            {
                context.Terminal.Warn(
                    "this chain elects its validators, and former ones could sign another history: "
                    + "add a recent proof as --checkpoint");
            }

            return ExitCodes.Success;
        });
    }

    private static Task<ProvenFacts> VerifyAsync(FileInfo file, GenesisFile genesis)
    {
        var bytes = Read(file);
        return RefuseMalformedAsync(() => Task.FromResult(ProofFile.FromBytes(bytes).Verify(genesis)));
    }

    private static byte[] Read(FileInfo file)
    {
        try
        {
            return RegularFile.Read(file.FullName, ProofFile.MaxSize);
        }
        catch (FileNotFoundException e)
        {
            throw new CommandFailedException(
                "FILE_NOT_FOUND", $"there is no file {file}; fetch a proof with: vivim proof follow A B -o {file}", e);
        }
    }

    private static async Task<ProvenFacts> RefuseMalformedAsync(Func<Task<ProvenFacts>> verify)
    {
        try
        {
            return await verify();
        }
        catch (MalformedException e)
        {
            throw new ProofException(e.Message);
        }
    }

    private static void ShowProven(Terminal terminal, ProvenFacts facts, GenesisFile genesis, FileInfo? file)
    {
        var (header, height) = (facts.Header, facts.Height);
        var claims = facts.File.Entries.Select(entry => Claim.Of(entry, facts)).ToList();
        var view = new
        {
            valid = true,
            chainId = genesis.ChainId,
            genesisHash = genesis.Hash.ToString(),
            height,
            timeMs = header.TimeMs,
            stateRoot = header.StateRoot.ToString(),
            claims,
            leftOut = Claim.Gaps(facts).ToList(),
            file = file?.FullName,
        };
        terminal.Show(view, text =>
        {
            foreach (var claim in claims)
            {
                text.Line($"Proven: {claim.Text}");
                foreach (var words in claim.Quoted) text.Quote(words);
            }

            foreach (var gap in view.leftOut) text.Line($"Not in this proof: {gap}");
            text.Line($"As of height {height} of {genesis.ChainId}, state root {header.StateRoot}, certified by its validators.");
            if (file is not null) text.Line($"Written to {file.FullName}; check it with: vivim proof verify {file} --genesis FILE");
        });
    }
}

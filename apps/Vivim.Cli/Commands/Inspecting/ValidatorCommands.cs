using System.CommandLine;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Inspecting;

/// <summary><c>vivim validators list|propose|approve|activate-rules</c>: who decides blocks, and how the authorities change that.</summary>
internal static class ValidatorCommands
{
    public static Command Build(CommandRunner vivim)
    {
        var listCommand = new Command("list", "List the validators of the next heights, the jailed, and open proposals");
        var list = vivim.Run(listCommand, async (context, cancellationToken) =>
        {
            Show(context.Terminal, await context.Client.ListValidatorsAsync(cancellationToken));
            return ExitCodes.Success;
        });
        return new Command("validators", "The validators and their authorities")
        {
            list, Propose(vivim), Approve(vivim), ActivateRules(vivim),
        };
    }

    private static Command Propose(CommandRunner vivim)
    {
        var validator = new Option<Did>("--validator")
        {
            Description = "The validator's did:key",
            HelpName = "DID",
            Required = true,
            CustomParser = static result => ParseKey(result.Tokens[0].Value, result),
        };
        var power = new Option<ulong>("--power") { Description = "Its voting power to be; 0 removes it", HelpName = "N", Required = true };
        var command = new Command("propose", "Propose, with a validator's key, another voting power for a validator") { validator, power };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var authority = context.Client.As(key);
            var (subject, wanted) = (context.Arguments.GetValue(validator), context.Arguments.GetValue(power));
            var listed = await context.Client.ListValidatorsAsync(cancellationToken);
            await PowerWarnings.WarnOfChangeAsync(context, listed, $"{subject}", wanted, cancellationToken);
            var receipt = await authority.ProposeValidatorChangeAsync(subject, wanted, cancellationToken);
            context.Terminal.Show(
                new
                {
                    proposer = authority.KeyDid.ToString(),
                    proposalId = receipt.TransactionId,
                    validator = subject.ToString(),
                    power = wanted,
                    height = receipt.Height,
                },
                ("proposer", authority.KeyDid),
                ("proposal", receipt.TransactionId),
                ("validator", subject),
                ("power", wanted),
                ("height", receipt.Height));
            context.Terminal.Remark(
                $"if it needs more power, others approve it with: vivim validators approve {authority.KeyDid} {receipt.TransactionId}");
            return ExitCodes.Success;
        });
    }

    private static Command Approve(CommandRunner vivim)
    {
        var proposer = new Argument<Did>("PROPOSER")
        {
            Description = "The did:key of the authority that has proposed",
            CustomParser = static result => ParseKey(result.Tokens[0].Value, result),
        };
        var proposal = IdArgument.Whole("PROPOSAL_ID", "The proposal's id: 64 hexadecimal digits");
        var command = new Command("approve", "Approve, with a validator's key, what another one has proposed") { proposer, proposal };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var authority = context.Client.As(key);
            var id = context.Arguments.GetValue(proposal);
            var listed = await context.Client.ListValidatorsAsync(cancellationToken);
            if (listed.Proposals.FirstOrDefault(open => open.ProposalId == $"{id}") is { } change)
            {
                await PowerWarnings.WarnOfChangeAsync(context, listed, change.Validator, change.Power, cancellationToken);
            }

            var receipt = await authority.ApproveValidatorChangeAsync(context.Arguments.GetValue(proposer), id, cancellationToken);
            context.Terminal.Show(
                new
                {
                    approver = authority.KeyDid.ToString(),
                    proposalId = id.ToString(),
                    height = receipt.Height,
                    transactionId = receipt.TransactionId,
                },
                ("approver", authority.KeyDid), ("proposal", id), ("height", receipt.Height), ("transaction", receipt.TransactionId));
            return ExitCodes.Success;
        });
    }

    private static Command ActivateRules(CommandRunner vivim)
    {
        var version = new Argument<uint>("VERSION") { Description = "The next rules-version" };
        var from = new Option<ulong>("--height") { Description = "The first height under these rules", HelpName = "N", Required = true };
        var command = new Command("activate-rules", "Agree, with a validator's key, to new rules from a height on") { version, from };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var (rulesVersion, fromHeight) = (context.Arguments.GetValue(version), context.Arguments.GetValue(from));
            // A chain would end for good at rules that no program has.
            if (rulesVersion > ExecutionRules.Newest)
                throw new CommandFailedException(
                    "RULES_UNKNOWN", $"this program has rules up to version {ExecutionRules.Newest}: upgrade first");
            await context.Client.As(key).ActivateRulesAsync(rulesVersion, fromHeight, cancellationToken);
            var status = await context.Client.GetStatusAsync(cancellationToken);
            var isDecided = status.NextRulesHeight == fromHeight || status.RulesVersion == rulesVersion;
            context.Terminal.Show(
                new { rulesVersion, fromHeight, isDecided },
                ("rules", $"version {rulesVersion} from height {fromHeight}"),
                ("decided", isDecided ? "yes: a node without these rules ends there" : "not yet: more validators must give this command"));
            return ExitCodes.Success;
        });
    }

    private static void Show(Terminal terminal, V1.ListValidatorsResponse answer)
    {
        var view = new
        {
            height = answer.Height,
            validators = answer.Validators.Select(v => new
            {
                validator = v.Validator,
                power = v.Power,
                nextPower = v.NextPower,
                isNextProposer = v.IsNextProposer,
                jailHeight = v.JailHeight == 0 ? (ulong?)null : v.JailHeight,
                isCapped = v.IsCapped,
            }).ToList(),
            proposals = answer.Proposals.Select(p => new
            {
                proposer = p.Proposer,
                proposalId = p.ProposalId,
                validator = p.Validator,
                power = p.Power,
                expiryHeight = p.ExpiryHeight,
                approvals = p.Approvals.ToArray(),
                approvedPower = p.ApprovedPower,
                neededPower = p.NeededPower,
            }).ToList(),
        };
        terminal.Show(view, text =>
        {
            text.Table(
                ["validator", $"power at {answer.Height}", $"at {answer.Height + 1}", ""],
                answer.Validators.Select(v => (string[])
                [
                    v.Validator, $"{v.Power}", $"{v.NextPower}",
                    v.IsNextProposer ? "next proposer" : v.JailHeight > 0 ? $"jailed at {v.JailHeight}" : "",
                ]));
            foreach (var capped in answer.Validators.Where(v => v.IsCapped)) PowerWarnings.ShowCap(text, capped.Validator);
            foreach (var p in answer.Proposals)
            {
                text.Line(
                    $"{p.Proposer} proposes power {p.Power} for {p.Validator}: "
                    + $"approved by {p.ApprovedPower}, {p.NeededPower} needed until height {p.ExpiryHeight}");
                // Somebody will paste this into a shell: it holds nothing that the node has made up.
                if (Did.TryParse(p.Proposer, out var proposer) && p.ProposalId.All(char.IsAsciiHexDigit))
                    text.Line($"  vivim validators approve {proposer} {p.ProposalId}");
            }
        });
    }

    /// <summary>Reads an argument that must be a did:key.</summary>
    public static Did ParseKey(string text, System.CommandLine.Parsing.ArgumentResult result)
    {
        if (Did.TryParse(People.CleanDid(text) ?? text, out var did) && did.Method == DidMethod.Key) return did;
        result.AddError($"'{text}' is not a did:key (Ed25519)");
        return default;
    }
}

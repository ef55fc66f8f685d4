using System.CommandLine;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Output;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Governing;

/// <summary><c>vivim gov propose KIND</c>: one subcommand for each kind of action.</summary>
internal static class ProposeCommands
{
    /// <summary>Makes a proposal that has only its action.</summary>
    private delegate Task<V1.SubmitProposal> ActionReader(
        CommandContext context, V1.GetGovernanceResponse governance, CancellationToken cancellationToken);

    public static Command Build(CommandRunner vivim) =>
        new("propose", "Ask the validators to decide something, for a deposit")
    {
        ChangeParameter(vivim),
        Upgrade(vivim),
        Budget(vivim),
        Rewards(vivim),
        OrderWorker(vivim, new("add-worker", "Ask clusters to run a worker"), order => new() { AddWorker = order }),
        OrderWorker(vivim, new("remove-worker", "Ask clusters to drain a worker"), order => new() { RemoveWorker = order }),
        Cancel(vivim),
        StopAgents(vivim),
        SwitchVotingPower(vivim),
        Slash(vivim),
        Appeal(vivim),
    };

    private static Command ChangeParameter(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "As `vivim gov params` lists it" };
        var value = new Argument<string>("VALUE") { Description = "Such as 3000, 90s, 40%, 4MiB, or VIV for tokens" };
        var height = Height();
        return Propose(vivim, new("parameter", "Change a parameter") { name, value, height }, (context, governance, _) =>
        {
            var typed = context.Arguments.GetRequiredValue(name);
            var parameter = governance.Parameters.FirstOrDefault(one => GovernanceArguments.IsNameOf(typed, one.Name))
                ?? throw new CommandFailedException(
                    "BAD_PARAMETER", $"there is no parameter '{typed}'; see: vivim gov params");
            var change = new V1.ChangeParameter
            {
                Name = parameter.Name,
                Value = GovernanceArguments.ParseValue(
                    parameter.Name, parameter.Unit, context.Arguments.GetRequiredValue(value)),
                Height = context.Arguments.GetValue(height),
            };
            return Task.FromResult(new V1.SubmitProposal { ParameterChange = change });
        });
    }

    private static Command Upgrade(CommandRunner vivim)
    {
        var version = new Argument<uint>("VERSION") { Description = "The next rules-version" };
        var height = Height();
        var command = new Command("upgrade", "Activate new rules, once the validators have them") { version, height };
        return Propose(vivim, command, (context, _, _) => Task.FromResult(new V1.SubmitProposal
        {
            Upgrade = new() { Version = context.Arguments.GetValue(version), Height = context.Arguments.GetValue(height) },
        }));
    }

    private static Command Budget(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        var amount = GovernanceArguments.Amount();
        var command = new Command("budget", "Pay somebody from the treasury") { who, amount };
        return Propose(vivim, command, async (context, _, cancellationToken) =>
        {
            var recipient = await context.FindRecipientAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var payment = new V1.PaymentEntry { Recipient = $"{recipient}", Amount = context.Arguments.GetValue(amount) };
            return new() { AllocateBudget = payment };
        });
    }

    private static Command Rewards(CommandRunner vivim)
    {
        var payments = new Argument<string[]>("WHO=VIV")
        {
            Description = "Up to 48 recipients",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command("rewards", "Pay several from the treasury, all or none") { payments };
        return Propose(vivim, command, async (context, _, cancellationToken) =>
        {
            var rewards = new V1.DistributeRewards();
            foreach (var (who, amount) in context.Arguments.GetRequiredValue(payments).Select(GovernanceArguments.ParsePayment))
            {
                var recipient = await context.FindRecipientAsync(who, cancellationToken);
                rewards.Recipients.Add(new V1.PaymentEntry { Recipient = $"{recipient}", Amount = amount });
            }

            return new() { DistributeRewards = rewards };
        });
    }

    private static Command OrderWorker(CommandRunner vivim, Command command, Func<V1.WorkerOrder, V1.SubmitProposal> wrap)
    {
        var worker = new Argument<string>("WORKER") { Description = "A type and a number, such as assistant-2" };
        var only = new Option<Did?>("--operator")
        {
            Description = "The did:key of the one operator that is meant",
            HelpName = "DID",
            CustomParser = static result => ValidatorCommands.ParseKey(result.Tokens[0].Value, result),
        };
        var settings = new Option<string[]>("--set")
        {
            Description = "A setting of the type's workers, such as priority=7 or timeout=90s. Repeat it for more",
            HelpName = "NAME=VALUE",
        };
        command.Add(worker);
        command.Add(only);
        command.Add(settings);
        return Propose(vivim, command, (context, _, _) => Task.FromResult(wrap(new V1.WorkerOrder
        {
            WorkerId = context.Arguments.GetRequiredValue(worker),
            Operator = $"{context.Arguments.GetValue(only)}",
            Settings = { (context.Arguments.GetValue(settings) ?? []).Select(GovernanceArguments.ParseWorkerSetting) },
        })));
    }

    private static Command Cancel(CommandRunner vivim)
    {
        var id = GovernanceArguments.ProposalId();
        var command = new Command("cancel", "Cancel an open proposal, in the fast lane") { id };
        return Propose(vivim, command, (context, _, _) => Task.FromResult(
            new V1.SubmitProposal { Expedited = true, Cancel = new() { ProposalId = context.Arguments.GetValue(id) } }));
    }

    private static Command StopAgents(CommandRunner vivim) => Propose(
        vivim,
        new Command("stop-agents", "Ask clusters to stop their agents, in the fast lane"),
        (_, _, _) => Task.FromResult(new V1.SubmitProposal { Expedited = true, StopAgents = new() }));

    private static Command SwitchVotingPower(CommandRunner vivim)
    {
        var policy = new Argument<string>("authority|stake|reputation")
        {
            Description = "Where the validators' power comes from",
            CustomParser = GovernanceArguments.ParseVotingPower,
        };
        var height = Height();
        var command = new Command("voting-power", "Switch the source of the voting power, at the end of an epoch")
        {
            policy, height,
        };
        return Propose(vivim, command, (context, _, _) => Task.FromResult(new V1.SubmitProposal
        {
            SwitchVotingPower = new()
            {
                Policy = context.Arguments.GetRequiredValue(policy) switch
                {
                    GenesisFile.ProofOfStake => V1.VotingPower.Stake,
                    GenesisFile.Reputation => V1.VotingPower.Reputation,
                    _ => V1.VotingPower.Authority,
                },
                Height = context.Arguments.GetValue(height),
            },
        }));
    }

    private static Command Slash(CommandRunner vivim)
    {
        var validator = GovernanceArguments.Validator();
        var share = new Argument<ulong>("SHARE")
        {
            Description = "Up to 20% of its stake. 0% only jails, in the fast lane",
            CustomParser = GovernanceArguments.ParseShare,
        };
        var command = new Command("slash", "Jail a validator, and move some of its stake into escrow") { validator, share };
        return Propose(vivim, command, (context, _, _) => Task.FromResult(new V1.SubmitProposal
        {
            Expedited = context.Arguments.GetValue(share) == 0,
            Slash = new() { Validator = $"{context.Arguments.GetValue(validator)}", Ppm = context.Arguments.GetValue(share) },
        }));
    }

    private static Command Appeal(CommandRunner vivim)
    {
        var id = GovernanceArguments.ProposalId();
        var command = new Command("appeal", "Undo the slash of a proposal, while it is in escrow") { id };
        return Propose(vivim, command, (context, _, _) => Task.FromResult(
            new V1.SubmitProposal { AppealSlash = new() { ProposalId = context.Arguments.GetValue(id) } }));
    }

    private static Option<ulong> Height() =>
        new("--height") { Description = "The first height with the change, instead of the earliest", HelpName = "N" };

    private static Command Propose(CommandRunner vivim, Command command, ActionReader readAction)
    {
        var title = new Option<string?>("--title") { Description = "One line, instead of a summary", HelpName = "TEXT" };
        var description = new Option<string?>("--description") { Description = "Your reasons", HelpName = "TEXT" };
        var deposit = GovernanceArguments.AmountOption("--deposit", "More than the chain asks for now");
        var fee = GovernanceArguments.Fee();
        foreach (var option in (Option[])[title, description, deposit, fee]) command.Add(option);
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            using var key = context.OpenAccountKey();
            var governance = await context.RequireTokensAsync(cancellationToken);
            var content = await readAction(context, governance, cancellationToken);
            content.Deposit = arguments.GetValue(deposit) ?? governance.NextDeposit;
            content.Description = CleanDescription(arguments.GetValue(description) ?? "");
            content.Title = arguments.GetValue(title)?.Trim() ?? Summarize(content);
            if (content.SwitchVotingPower is { Policy: not V1.VotingPower.Authority })
            {
                await PowerWarnings.WarnOfElectionsAsync(context, cancellationToken);
            }

            var proposer = await context.OpenAccountAsync(key, cancellationToken);
            var paid = arguments.GetValue(fee) ?? governance.MinFee;
            var proposal = await context.SendAsync(
                proposer, () => proposer.ProposeAsync(content, paid, cancellationToken), cancellationToken);
            context.ShowAnswer(proposal, page => ProposalOutput.Print(page, proposal));
            context.Terminal.Remark($"Validators vote with: vivim gov vote {proposal.Id} yes");
            return ExitCodes.Success;
        });
    }

    private static string CleanDescription(string text) => text.ReplaceLineEndings("\n").Replace('\t', ' ').Trim();

    private static string Summarize(V1.SubmitProposal content)
    {
        var action = SubmitProposalAction.FromMessage(new V1.SubmitProposal(content) { Title = "untitled" }).Action;
        // A worker's settings may not fit into a title.
        return ActionSummary.Of(action is GovernanceAction.OrderWorker order ? order with { Settings = [] } : action);
    }
}

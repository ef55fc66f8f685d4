using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;

namespace Vivim.Cli.Commands.Governing;

/// <summary>The options that describe a first allocation, for a genesis and for a chain that has none.</summary>
internal sealed class AllocationOptions
{
    private readonly Option<string[]> accounts = new("--account")
    {
        Description = "Give tokens to a DID, or to a key by its name. May be repeated",
        HelpName = "DID=VIV",
    };

    private readonly Option<ulong?> treasury = GovernanceArguments.AmountOption(
        "--treasury", "The tokens that only proposals spend");

    private readonly Option<bool> development = new("--development")
    {
        Description = "Vote for 30 s with a timelock of 15 s, instead of 7 days and 2 days",
    };

    /// <summary>Whether <c>NAME=VALUE</c> names a parameter of governance, and not one of the chain.</summary>
    public static bool IsOfGovernance(string assignment) => FindParameter(assignment) is not null;

    public Command AddTo(Command command)
    {
        command.Add(accounts);
        command.Add(treasury);
        command.Add(development);
        return command;
    }

    /// <param name="assignments">Parameters of governance, each as <c>NAME=VALUE</c>.</param>
    /// <returns>Null if the command line says nothing about tokens.</returns>
    /// <exception cref="CommandFailedException">No chain could begin with this allocation.</exception>
    public TokenAllocation? Read(CommandContext context, IReadOnlyList<string> assignments)
    {
        var arguments = context.Arguments;
        var payments = (arguments.GetValue(accounts) ?? []).Select(GovernanceArguments.ParsePayment).ToList();
        var isDevelopment = arguments.GetValue(development);
        if (payments.Count == 0)
        {
            var isMeant = isDevelopment || assignments.Count > 0 || arguments.GetValue(treasury) is not null;
            return isMeant ? throw NeedsAccount() : null;
        }

        var start = new ParameterSet(new(), isDevelopment ? GovernanceParameters.Development : new());
        var allocation = new TokenAllocation
        {
            Treasury = arguments.GetValue(treasury) ?? 0,
            Accounts = payments.ConvertAll(
                one => new AllocatedAccount($"{Payees.RequireValid(context.People.Find(one.Who))}", one.Amount)),
            Parameters = assignments.Aggregate(start, Assign).Governance,
        };
        return ParameterRegistry.Validate(allocation) is { } problem
            ? throw new CommandFailedException("PARAMETER_INVALID", problem)
            : allocation;
    }

    public static CommandFailedException NeedsAccount() =>
        new("BAD_AMOUNT", "somebody must have the tokens for a first proposal: add --account DID=VIV");

    private static Parameter? FindParameter(string assignment) => ParameterRegistry.All.FirstOrDefault(
        parameter => parameter.IsOfGovernance && GovernanceArguments.IsNameOf(assignment.Split('=')[0], parameter.Name));

    private static ParameterSet Assign(ParameterSet set, string assignment)
    {
        if (FindParameter(assignment) is not { } parameter || assignment.Split('=') is not [_, var text])
        {
            var names = ParameterRegistry.All.Where(one => one.IsOfGovernance).Select(one => one.Name);
            throw new CommandFailedException(
                "BAD_PARAMETER", $"'{assignment}' is not NAME=VALUE with one of: {string.Join(", ", names)}");
        }

        return parameter.Set(set, GovernanceArguments.ParseValue(parameter.Name, parameter.Unit, text));
    }
}

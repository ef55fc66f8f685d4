using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Genesis;

/// <summary>Says what a proposal does. Unlike its title, no proposer chooses these words.</summary>
public static class ActionSummary
{
    /// <summary>Returns one line, such as <c>set votingMs to 3 d</c>.</summary>
    public static string Of(GovernanceAction action) => action switch
    {
        GovernanceAction.ChangeParameter(var name, var value, var height) =>
            $"set {name} to {Parameter.Format(ParameterRegistry.GetUnit(name), value)}{From(height)}",
        GovernanceAction.Upgrade(var version, var height) => $"upgrade to rules-version {version}{From(height)}",
        GovernanceAction.Pay([var only]) => $"pay {TokenAmount.Format(only.Amount)} to {only.Recipient}",
        GovernanceAction.Pay(var all) => $"pay {TokenAmount.Format(Payment.Sum(all))} to {all.Count} recipients",
        GovernanceAction.Cancel(var id) => $"cancel proposal {id}",
        GovernanceAction.OrderWorker order =>
            $"{(order.IsAdded ? "add" : "remove")} the worker {order.Type}-{order.Number} at "
            + (order.Operator is { } only ? $"the operator {only}" : "all operators")
            + (order.Settings.Count == 0 ? "" : $", with {string.Join(", ", order.Settings.Select(Describe))}"),
        GovernanceAction.SwitchVotingPower(var policy, var height) =>
            $"switch the voting power to {KebabCase.Of($"{policy}")}{From(height)}",
        GovernanceAction.Slash(var validator, 0) => $"jail {Did.OfKey(validator)}",
        GovernanceAction.Slash(var validator, var ppm) =>
            $"jail {Did.OfKey(validator)}, and slash {Parameter.Format(V1.ParameterUnit.PartsPerMillion, ppm)} of its stake",
        GovernanceAction.AppealSlash(var id) => $"undo the slash of proposal {id}",
        _ => "stop the agents",
    };

    private static string Describe(WorkerSetting setting) =>
        $"{setting.Name} {Parameter.Format(WorkerSetting.GetUnit(setting.Name), setting.Value)}";

    private static string From(ulong height) => height == 0 ? "" : $" from height {height}";
}

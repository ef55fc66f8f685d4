using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Ai.Budgets;
using Vivim.Ai.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reasoning;

/// <summary>Gives each agent a virtual key without a secret, so that the keys' ledger enforces its daily budget.</summary>
internal sealed class AgentBudgets(KeyLedger ledger)
{
    /// <summary>A key's name is this prefix and the agent's name.</summary>
    public const string KeyPrefix = Allocations.Prefix + "agent-";

    /// <summary>Creates the agent's key, or brings its daily limit in line with the settings.</summary>
    public Task Apply(AgentDefinition agent, CancellationToken cancellation) =>
        Apply(KeyPrefix + agent.Name, $"the agent {agent.Name}", agent.DailyBudgetMicros, cancellation);

    /// <summary>Does the same for any key whose name begins with <see cref="Allocations.Prefix"/>.</summary>
    public async Task Apply(string name, string holder, long dailyMicros, CancellationToken cancellation)
    {
        var limit = new Allowance { Meter = ApiKeyMeter.MicrosPerDay, Limit = dailyMicros };
        var present = (await ledger.Keys(cancellation)).GetValueOrDefault(name)?.Key.Allowance(limit.Meter);
        if (present is null)
        {
            var key = new ApiKey
            {
                Name = name,
                Permissions = new(),
                Allowances = { limit },
                AllocationReason = $"it is the budget of {holder}",
            };
            await ledger.Change(new KeyCommand { Key = name, Create = new() { Key = key } }, cancellation);
        }
        else if (!present.HasLimit || present.Limit != limit.Limit)
        {
            await ledger.Change(
                new KeyCommand { Key = name, SetLimits = new() { Name = name, Allowances = { limit } } }, cancellation);
        }
    }
}

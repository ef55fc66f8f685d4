using System.Collections.Concurrent;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Keys;

/// <summary>What the chat or an agent may spend in a day.</summary>
/// <param name="Holder">For the operator's eyes.</param>
/// <param name="Order">How the holder calls. Its virtual key is the budget's.</param>
internal sealed record DailyBudget(string Holder, long Micros, CallOrder Order);

/// <summary>Gives each budget a virtual key without a secret, so that the keys' ledger enforces it. Thread-safe.</summary>
internal sealed class DailyBudgets(KeyLedger ledger)
{
    /// <summary>An agent's key is named by this prefix and the agent's name.</summary>
    public const string AgentPrefix = Allocations.Prefix + "agent-";

    private readonly ConcurrentDictionary<string, DailyBudget> byKey = new(StringComparer.Ordinal);

    public IEnumerable<string> Keys => byKey.Keys.Order(StringComparer.Ordinal);

    /// <summary>Adds or replaces a budget. Its key follows at the next call.</summary>
    public void Declare(DailyBudget budget) => byKey[budget.Order.VirtualKey] = budget;

    /// <summary>Forgets a budget whose holder is gone. Its key and its spending stay.</summary>
    public void Withdraw(string key) => byKey.TryRemove(key, out _);

    public DailyBudget? Find(string key) => byKey.GetValueOrDefault(key);

    /// <summary>Reads what a budget has spent and reserved today, in millionths of a dollar.</summary>
    public async Task<long> ReadSpent(string name, CancellationToken cancellation)
    {
        var daily = (await ledger.Keys(cancellation)).GetValueOrDefault(name)?.Key.Allowance(ApiKeyMeter.MicrosPerDay);
        return daily?.RenewsAtMs > ledger.NowMs ? daily.Used : 0;
    }

    /// <summary>If a key is a budget's, creates it, or brings its limit in line with the settings.</summary>
    public async Task Apply(string name, CancellationToken cancellation)
    {
        if (Find(name) is not { } budget) return;
        var limit = new Allowance { Meter = ApiKeyMeter.MicrosPerDay, Limit = budget.Micros };
        var present = (await ledger.Keys(cancellation)).GetValueOrDefault(name)?.Key.Allowance(limit.Meter);
        if (present is null)
        {
            await Create(name, budget.Holder, limit, cancellation);
        }
        else if (!present.HasLimit || present.Limit != limit.Limit)
        {
            await ledger.Change(
                new KeyCommand { Key = name, SetLimits = new() { Name = name, Allowances = { limit } } }, cancellation);
        }
    }

    private async Task Create(string name, string holder, Allowance limit, CancellationToken cancellation)
    {
        var key = new ApiKey
        {
            Name = name,
            Permissions = new(),
            Allowances = { limit },
            AllocationReason = $"it is the budget of {holder}",
        };
        try
        {
            await ledger.Change(new KeyCommand { Key = name, Create = new() { Key = key } }, cancellation);
        }
        catch (CallRefusedException refusal) when (refusal.Reason == ErrorReason.ApiKeyExists)
        {
            // Another call was first.
        }
    }
}

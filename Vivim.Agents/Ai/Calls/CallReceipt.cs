using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>What an attempt has cost, and what is left afterwards.</summary>
/// <param name="Key">The virtual key if there is one, or else the provider key.</param>
/// <param name="ProviderTime">The time that the attempt spent with the provider.</param>
public sealed record CallReceipt(V1.AiCall Call, V1.ApiKey Key, TimeSpan ProviderTime)
{
    /// <summary>The key's meters that have a limit.</summary>
    public IEnumerable<V1.Allowance> Limits => Key.Allowances.Where(allowance => allowance.HasLimit);

    /// <summary>What a stream's end says in place of the headers, which have left before the cost was known.</summary>
    internal JsonObject Summarize() => new()
    {
        ["call_id"] = Call.Id,
        ["cost_micros"] = Call.CostMicros,
        ["phase"] = KebabCase.Of($"{Call.Phase}"),
        ["left"] = Limits.Select(limit => new JsonObject
        {
            ["meter"] = KebabCase.Of($"{limit.Meter}"),
            ["amount"] = limit.Left(),
            ["renews_at_ms"] = limit.RenewsAtMs,
        }).ToJsonArray(),
    };
}

using System.Text.Json;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Tools;

/// <summary>The tools that come with the node, and act for nobody.</summary>
internal static class NodeTools
{
    public static IEnumerable<Tool> Create(IChain chain, TimeProvider clock)
    {
        var none = JsonElement.Parse("""{"type":"object","properties":{},"additionalProperties":false}""");
        yield return new("chain_status", "Returns the id of this network's chain, and its height.", none, (_, _, _) =>
            Task.FromResult(JsonSerializer.Serialize(new { chainId = chain.Genesis.ChainId, height = chain.Blocks.Newest })))
        { IsIdempotent = true, Effect = ToolEffect.None };
        yield return new("current_time", "Returns the date and time in UTC.", none, (_, _, _) =>
            Task.FromResult(JsonSerializer.Serialize(new { utc = clock.GetUtcNow().UtcDateTime })))
        { IsIdempotent = true, Effect = ToolEffect.None };
    }
}

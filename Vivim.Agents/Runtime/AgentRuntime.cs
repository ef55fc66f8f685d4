using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Vivim.Agents.Persistence;
using Vivim.Chain.Queries;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Runtime;

/// <summary>What all agents of a node share.</summary>
/// <param name="Stopping">Cancelled when the node begins to stop.</param>
internal sealed record AgentRuntime(
    string NodeName,
    string ChainId,
    BlockQueries Blocks,
    AgentRegistry Registry,
    AgentStore Store,
    AgentKeys Keys,
    StopGuard Guard,
    AgentRegion Region,
    TimeProvider Clock,
    ILogger Log,
    CancellationToken Stopping)
{
    /// <summary>For each agent, the write that settles an attempt which the database's outage has left open.</summary>
    public ConcurrentDictionary<string, Func<AgentTables, Decision?>> UnloggedOutcomes { get; } = new();
}

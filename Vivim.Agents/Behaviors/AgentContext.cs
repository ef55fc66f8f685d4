using Vivim.Protocol.Keys;

namespace Vivim.Agents.Behaviors;

/// <summary>The agent for which a behavior works.</summary>
/// <param name="OpenKey">Unseals the agent's signing key, which the caller must not dispose.</param>
internal sealed record AgentContext(string Name, Func<CancellationToken, Task<SigningKey>> OpenKey);

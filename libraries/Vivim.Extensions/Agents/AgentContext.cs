using Vivim.Protocol.Keys;

namespace Vivim.Extensions;

/// <summary>The agent for which a behavior works.</summary>
public sealed class AgentContext
{
    internal AgentContext(string name, Func<CancellationToken, Task<SigningKey>> openKey)
    {
        Name = name;
        OpenKey = openKey;
    }

    /// <summary>The agent's name in the settings.</summary>
    public string Name { get; }

    /// <summary>Unseals the agent's signing key, which the caller must not dispose.</summary>
    internal Func<CancellationToken, Task<SigningKey>> OpenKey { get; }
}

using Vivim.Extensions;

namespace Vivim.Agents.Ai.Workers;

/// <summary>The servers' tools that the operator has granted to people's assistants. They only read. Thread-safe.</summary>
public interface IAssistantServerTools
{
    /// <summary>The tools as they are now.</summary>
    IReadOnlyList<Tool> Granted { get; }

    /// <summary>Runs one of them, and returns its JSON. Neither the server nor the node's log learns for whom.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">TOOL_FORBIDDEN, TOOL_FAILED or AGENTS_STOPPED.</exception>
    Task<string> Run(string tool, string arguments, CancellationToken cancellation);
}

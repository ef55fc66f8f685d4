using Vivim.Agents.Grants;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Assistants;

/// <summary>The tools that read for a person, as MCP has them. Each method refuses by throwing. Thread-safe.</summary>
public interface IAssistantTools
{
    /// <summary>The tools.</summary>
    IReadOnlyList<ToolDeclaration> Reading { get; }

    /// <summary>Checks arguments against the schema of any tool.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">INVALID_ARGUMENT.</exception>
    void Validate(ToolDeclaration tool, string arguments, int maxBytes);

    /// <summary>Runs one of <see cref="Reading"/>, and returns its JSON.</summary>
    Task<string> Read(Reader reader, string tool, string arguments, CancellationToken cancellation);
}

using Vivim.Social.Feeds;

namespace Vivim.Agents.SocialTools;

/// <summary>The social tools of a person's assistant. Each method refuses by throwing. Thread-safe.</summary>
public interface IAssistantTools
{
    /// <summary>The tools that the node runs.</summary>
    IReadOnlyList<ToolDeclaration> Reading { get; }

    /// <summary>The acts, in the form in which the person's device runs them.</summary>
    IReadOnlyList<ToolDeclaration> Acts { get; }

    /// <summary>Corrects a model's arguments for any tool where their meaning is clear, and validates them.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">INVALID_ARGUMENT.</exception>
    string Repair(ToolDeclaration tool, string arguments, int maxBytes);

    /// <summary>Checks that arguments fit any tool exactly, as those must that a person signs.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">INVALID_ARGUMENT.</exception>
    void Validate(ToolDeclaration tool, string arguments, int maxBytes);

    /// <summary>Runs one of <see cref="Reading"/>, and returns JSON that fits a prompt.</summary>
    Task<string> Read(Reader reader, string tool, string arguments, CancellationToken cancellation);
}

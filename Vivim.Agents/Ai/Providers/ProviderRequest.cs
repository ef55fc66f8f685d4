using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Providers;

/// <summary>How an answer is divided into messages.</summary>
internal enum Framing
{
    Whole,

    /// <summary>Server-sent events.</summary>
    Events,

    /// <summary>One JSON value on each line.</summary>
    Lines,
}

/// <param name="Path">Relative to the provider's base address.</param>
internal sealed record ProviderRequest(string Path, RequestBody Body, Framing Framing);

/// <summary>A whole answer, or one message of a stream.</summary>
/// <param name="Name">The name of a server-sent event, or null.</param>
internal readonly record struct ProviderMessage(string? Name, ReadOnlyMemory<byte> Data);

using System.Text.Json;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Extensions;

/// <summary>
/// An extension's identity, which all nodes of a cluster share. It has the social tools of agents, such as
/// <c>read_feed</c> and <c>create_post</c>, and its profile marks it as automated.
/// </summary>
public interface IExtensionAccount
{
    /// <summary>Returns the DID. The chain learns of it with the first act.</summary>
    Task<Did> GetDid(CancellationToken cancellation);

    /// <summary>Runs a tool that only reads, and returns its result.</summary>
    /// <param name="arguments">An object whose properties are the arguments.</param>
    Task<JsonElement> Read(string tool, object arguments, CancellationToken cancellation);

    /// <summary>
    /// Runs a tool that acts, and returns its result. It needs no approval, but the decision log lists it, and the emergency
    /// stop refuses it.
    /// </summary>
    /// <param name="arguments">An object whose properties are the arguments.</param>
    /// <param name="key">Names the act. For 30 days, a retry with the same key does not repeat it, on any node.</param>
    /// <exception cref="NothingDoneException">The act has failed, and has had no effect.</exception>
    /// <exception cref="CallRefusedException">It cannot run now, or may still take effect. Retry with the same key.</exception>
    Task<JsonElement> Act(string tool, object arguments, string key, CancellationToken cancellation);
}

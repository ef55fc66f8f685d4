using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Providers;

/// <summary>Whose calls a failure says something about. Whatever a prompt could provoke stays with its caller.</summary>
internal enum FailureScope
{
    /// <summary>Only this request. No breaker counts it.</summary>
    Request,

    /// <summary>This caller's calls of the model.</summary>
    Caller,

    /// <summary>All calls of the model with this provider key.</summary>
    Key,

    /// <summary>All calls of the model at this address.</summary>
    Model,

    /// <summary>All calls at this address.</summary>
    Server,
}

/// <summary>Why an attempt has no answer.</summary>
internal sealed record ProviderFailure(CallRefusedException Refusal, FailureScope Scope)
{
    /// <summary>Whether the provider may have done the work.</summary>
    public bool MayBeCharged => Refusal.Reason == ErrorReason.ProviderBrokeOff;
}

/// <summary>A provider has answered with an error, as a status or inside its answer.</summary>
internal sealed class ProviderErrorException(ProviderError error) : Exception("the provider has reported an error")
{
    public ProviderError Error => error;
}

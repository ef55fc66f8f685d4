using Vivim.Agents.Ai.Exchanges;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Calls;

/// <summary>One attempt's exchange, and the most that it can cost.</summary>
internal sealed record PreparedAttempt(Exchange Exchange, CallSize Size, long MaxAnswerBytes);

/// <summary>
/// A validated request in one of OpenAI's protocols. It refers to the caller's bytes until it is disposed.
/// </summary>
public abstract class ModelCall : IDisposable
{
    private protected ModelCall(ReadOnlyMemory<byte> body)
    {
        Json = new RequestJson(body);
        Model = Json.ReadFields().Text("model") ?? "";
    }

    /// <summary>The request's field <c>model</c>, or empty.</summary>
    public string Model { get; }

    /// <summary>Whether the answer comes as server-sent events.</summary>
    public bool IsStream { get; private protected init; }

    /// <summary>The memory to set aside for the answer, if that can be far larger than the request.</summary>
    public virtual long ExpectedAnswerBytes => 0;

    /// <summary>The names of the tools that the model is offered.</summary>
    internal virtual IReadOnlyList<string> Tools => [];

    /// <summary>What <see cref="CanBeServedBy"/> asks of a model, for the message of a refusal.</summary>
    internal abstract string Ability { get; }

    private protected RequestJson Json { get; }

    /// <inheritdoc/>
    public void Dispose()
    {
        Json.Dispose();
        GC.SuppressFinalize(this);
    }

    internal abstract bool CanBeServedBy(Route route);

    /// <exception cref="Protocol.Errors.CallRefusedException">
    /// INVALID_ARGUMENT: this route cannot take the request.
    /// </exception>
    internal abstract PreparedAttempt Prepare(Route route, AiSettings settings);
}

using System.Text.Json;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;
using static ModelContextProtocol.Protocol.ElicitRequestParams;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>Builds the conformance fixtures' questions to the client, and reads its answers.</summary>
internal static class ConformanceInputs
{
    public static CreateMessageRequestParams CreateSampling(string prompt) => new()
    {
        Messages = [new() { Role = Role.User, Content = [ConformanceContent.CreateText(prompt)] }],
        MaxTokens = 100,
    };

    public static InputRequest AskModel(string prompt) => InputRequest.ForSampling(CreateSampling(prompt));

    public static InputRequest AskForRoots() => InputRequest.ForRootsList(new());

    public static InputRequest AskForText(string field) => AskUser($"Enter the {field}.", field, new StringSchema());

    public static InputRequest AskToConfirm() => AskUser("Go on?", "ok", new BooleanSchema());

    /// <summary>Returns the answer under <paramref name="key"/>, or ends this round by asking for it.</summary>
    /// <exception cref="InputRequiredException">The call has no such answer.</exception>
    /// <exception cref="McpProtocolException">The answer is malformed.</exception>
    public static T Require<T>(RequestParams call, string key, InputRequest question, string? state = null)
    {
        if (call.InputResponses is null || !call.InputResponses.TryGetValue(key, out var answer))
            throw new InputRequiredException(new Dictionary<string, InputRequest> { [key] = question }, state);
        try
        {
            return answer.RawValue.Deserialize<T>(McpJsonUtilities.DefaultOptions) ?? throw new JsonException();
        }
        catch (JsonException error)
        {
            throw new McpProtocolException($"The answer '{key}' is malformed.", error, McpErrorCode.InvalidParams);
        }
    }

    /// <summary>Like <see cref="Require"/>, for a form of one text field. A declined form gives "".</summary>
    public static string RequireText(RequestParams call, string key, string field, string? state = null)
    {
        var form = Require<ElicitResult>(call, key, AskForText(field), state).Content;
        return form is not null && form.TryGetValue(field, out var value) ? value.ToString() : "";
    }

    private static InputRequest AskUser(string message, string field, PrimitiveSchemaDefinition schema) =>
        InputRequest.ForElicitation(new()
        {
            Message = message,
            RequestedSchema = new() { Properties = { [field] = schema }, Required = [field] },
        });
}

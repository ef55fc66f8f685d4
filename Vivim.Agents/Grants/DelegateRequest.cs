using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Grants;

/// <summary>
/// A client's valid call of a tool. Calls that differ only in the order or spelling of their JSON are equal.
/// </summary>
/// <param name="Key">The client's idempotency key, or empty.</param>
internal sealed record DelegateRequest(SocialTool Tool, ToolArguments Arguments, string Key)
{
    /// <summary>The argument that every act takes beside its own. A read ignores it.</summary>
    public const string KeyArgument = "idempotency_key";

    public string Json => Arguments.Json.GetRawText();

    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static DelegateRequest Parse(SocialTool tool, IEnumerable<KeyValuePair<string, JsonElement>> arguments)
    {
        // Some models give null for what they leave out.
        var members = Normalize(arguments, value => value.ValueKind == JsonValueKind.Null);
        var key = members.Remove(KeyArgument, out var given) ? $"{given}" : "";
        var valid = tool.ParseArguments(members.ToJsonString(SocialJson.Options));
        return new DelegateRequest(tool, DropDefaults(valid.Json), key);
    }

    /// <summary>Returns the call that takes this one back, if the same tool can.</summary>
    public DelegateRequest? Reverse() =>
        Tool.Reverse is { } reverse ? new DelegateRequest(Tool, DropDefaults(reverse(Arguments)), Key: "") : null;

    /// <summary>
    /// The call as the log shows it. The hash binds an approval to the arguments, and reveals nothing of them.
    /// </summary>
    public ToolCall ToLoggedCall(GrantRecord grant) =>
        Proposal.CreateCall(Tool.Name, new { hash = Hash(grant, $"{Tool.Name} {Json}") });

    /// <summary>The task has the same id for the same key or, without one, for the same call.</summary>
    public AgentTask ToTask(GrantRecord grant) => new()
    {
        Id = Key.Length > 0 ? $"key/{Hash(grant, $"key {Key}")}" : $"call/{Hash(grant, $"{Tool.Name} {Json}")}",
        Capability = DelegateProfile.Capability,
        Summary = $"{grant.Grant.Name} calls {Tool.Name} for {grant.Grant.Owner}",
    };

    private static string Hash(GrantRecord grant, string text) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(grant.Salt.Span, Encoding.UTF8.GetBytes(text)));

    /// <summary>
    /// This follows the validation, so that an unknown argument such as <c>"public": false</c> is refused.
    /// </summary>
    private static ToolArguments DropDefaults(JsonElement arguments)
    {
        var members = Normalize(arguments, value => value.GetRawText() is "false" or "\"\"" or "[]");

        // Stored hashes depend on this exact escaping.
        return new(JsonSerializer.SerializeToElement(members, SocialJson.Options));
    }

    /// <summary>Sorts the members at every level, and leaves out those whose values count as absent.</summary>
    private static JsonObject Normalize(
        IEnumerable<KeyValuePair<string, JsonElement>> members, Predicate<JsonElement> isAbsent) =>
        new(members
            .Where(member => !isAbsent(member.Value))
            .OrderBy(member => member.Key, StringComparer.Ordinal)
            .Select(member => KeyValuePair.Create(member.Key, Normalize(member.Value, isAbsent))));

    private static JsonNode? Normalize(JsonElement value, Predicate<JsonElement> isAbsent) => value.ValueKind switch
    {
        JsonValueKind.Object =>
            Normalize(value.EnumerateObject().Select(member => KeyValuePair.Create(member.Name, member.Value)), isAbsent),
        JsonValueKind.Array => new JsonArray([.. value.EnumerateArray().Select(item => Normalize(item, isAbsent))]),
        JsonValueKind.String => JsonValue.Create(value.GetString()),
        _ => JsonValue.Create(value),
    };
}

using System.Text.Json.Nodes;

namespace Vivim.Tests.Releases;

/// <summary>Compares an answer with the one that a release gave.</summary>
internal static class JsonCompatibility
{
    /// <summary>Time alone changes the values whose paths end like this.</summary>
    private static readonly string[] Volatile = ["$.height", "$.quotaLeft", "$.quotaRenewalHeight", ".renewsAtMs"];

    /// <summary>Lists what the current answer has lost or changed. It may have more fields.</summary>
    public static IEnumerable<string> FindBreaks(JsonNode? released, JsonNode? current, string path = "$")
    {
        switch (released, current)
        {
            case (JsonObject before, JsonObject now):
                return before.SelectMany(field => now.TryGetPropertyValue(field.Key, out var value)
                    ? FindBreaks(field.Value, value, $"{path}.{field.Key}")
                    : [$"{path}.{field.Key} is gone"]);
            case (JsonArray before, JsonArray now) when before.Count == now.Count:
                return before.SelectMany((item, index) => FindBreaks(item, now[index], $"{path}[{index}]"));
            default:
                var isKept = Volatile.Any(end => path.EndsWith(end, StringComparison.Ordinal))
                    ? released?.GetValueKind() == current?.GetValueKind()
                    : JsonNode.DeepEquals(released, current);
                return isKept ? [] : [$"{path} was {released?.ToJsonString()}, is {current?.ToJsonString()}"];
        }
    }
}

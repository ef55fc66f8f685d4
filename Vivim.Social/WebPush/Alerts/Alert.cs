using System.Text.Json;
using System.Text.Json.Serialization;
using Vivim.Protocol.Feeds;

namespace Vivim.Social.WebPush.Alerts;

/// <summary>What a push tells of.</summary>
internal enum AlertKind
{
    Message,
    Call,

    /// <summary>A stranger's message or call.</summary>
    Request,
    Invitation,
    Mention,
    Reply,
    Quote,
    Approval,
}

/// <summary>What a browser is told. It holds nothing that the operator cannot see anyway.</summary>
/// <param name="TimeMs">When the cause has happened, in Unix milliseconds.</param>
internal sealed record Alert(AlertKind Kind, long TimeMs)
{
    /// <summary>Payloads are padded to this, so that their size tells a push service nothing.</summary>
    private const int PayloadBytes = 1_024;

    /// <summary>In JSON, a character takes up to 12 bytes.</summary>
    private const int MaxNameLength = 48;

    private const long LifetimeMs = TimeSpan.MillisecondsPerDay;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
    };

    /// <summary>The other person's DID, or "circle:" and a circle's id.</summary>
    public string? Chat { get; init; }

    public string? Sender { get; init; }

    /// <summary>The sender's public name.</summary>
    public string? Name { get; init; }

    /// <summary>The id of the sender's public post.</summary>
    public string? Post { get; init; }

    /// <summary>When the cause expires, in Unix milliseconds, or 0.</summary>
    [JsonIgnore]
    public long ExpiresMs { get; init; }

    /// <summary>After this time, the alert is not worth delivering.</summary>
    [JsonIgnore]
    public long DeadlineMs => Math.Min(TimeMs + LifetimeMs, ExpiresMs > 0 ? ExpiresMs : long.MaxValue);

    /// <summary>The name by which a preference turns this kind off.</summary>
    [JsonIgnore]
    public string Switch => Kind switch
    {
        AlertKind.Message or AlertKind.Request or AlertKind.Invitation => PushNames.Message,
        AlertKind.Call => PushNames.Call,
        AlertKind.Approval => PushNames.Approval,
        _ => PushNames.Mention,
    };

    /// <summary>An alert replaces a waiting one of its topic. All strangers share one, since identities are cheap.</summary>
    [JsonIgnore]
    public string Topic => Kind is AlertKind.Message or AlertKind.Call ? $"{Switch} {Chat}" : Switch;

    /// <summary>The least time from this alert to a browser's next one of the topic.</summary>
    [JsonIgnore]
    public TimeSpan Spacing => TimeSpan.FromSeconds(Kind switch
    {
        AlertKind.Message => 2,
        AlertKind.Request or AlertKind.Invitation => 60,
        _ => 10,
    });

    /// <summary>Encodes the JSON that the service worker reads.</summary>
    public string ToPayload()
    {
        var name = Name is null ? null : string.Concat(Name.EnumerateRunes().Take(MaxNameLength));

        // The default encoder writes only ASCII, so characters are bytes.
        return JsonSerializer.Serialize(this with { Name = name }, Json).PadRight(PayloadBytes);
    }
}

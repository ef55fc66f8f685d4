using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Vivim.Cli.Output;
using Vivim.Protocol.Content;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>A file of an exported account.</summary>
/// <param name="Reason">That of its pin.</param>
/// <param name="IsPublished">Whether a post or the profile named it at the time of the export.</param>
internal sealed record ExportedFile(string Cid, string Reason, bool IsPublished);

/// <summary>A preference of an exported account.</summary>
internal sealed record ExportedPreference(V1.PreferenceKind Kind, string Name, string Value);

/// <summary>The file account.json. An export writes it last, so it marks a complete one.</summary>
/// <param name="Genesis">The hash of the genesis.</param>
/// <param name="Posts">The ids of the person's posts.</param>
/// <param name="Logs">SHA-256 of logs.bin.</param>
internal sealed record AccountManifest(
    int Format,
    string Person,
    string Genesis,
    IReadOnlyList<string> Posts,
    IReadOnlyList<ExportedFile> Files,
    IReadOnlyList<ExportedPreference> Preferences,
    string Logs)
{
    public const int CurrentFormat = 1;

    /// <summary>For all JSON of an export. No page embeds it, so it escapes only what JSON must.</summary>
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
    };

    /// <exception cref="InvalidDataException">The text is damaged.</exception>
    /// <exception cref="CommandFailedException">EXPORT_INVALID: it has another format.</exception>
    public static AccountManifest Parse(string text)
    {
        try
        {
            using var json = JsonDocument.Parse(text);
            if (json.Deserialize<Header>(Json) is { Format: not CurrentFormat } other)
            {
                throw AccountFolder.Invalid($"the export has the format {other.Format}, which needs another release of vivim");
            }

            return json.Deserialize<AccountManifest>(Json) is { } manifest && IsWellFormed(manifest)
                ? manifest
                : throw new InvalidDataException("it has an invalid id, CID or preference");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }

    /// <summary>The serializer lets null elements of lists through.</summary>
    private static bool IsWellFormed(AccountManifest manifest) =>
        manifest.Posts.All(id => id is not null && IdArgument.IsId(id))
        && manifest.Files.All(file => file is not null && Cid.TryParse(file.Cid, out _))
        && manifest.Preferences.All(preference => preference is not null && Enum.IsDefined(preference.Kind));

    private sealed record Header(int Format);
}

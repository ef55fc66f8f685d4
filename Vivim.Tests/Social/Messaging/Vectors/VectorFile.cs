using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Vivim.Tests.Social.Messaging.Vectors;

/// <summary>The content of docs/spec/vectors/messages.json. A case without an error or a refusal is valid.</summary>
internal sealed partial record VectorFile(
    string ChainId,
    List<PersonVector> Persons,
    List<CircleIdVector> CircleIds,
    List<EntryVector> Entries,
    List<HistoryVector> Histories,
    List<BoxVector> SealedBoxes,
    List<BoxVector> KeyedBoxes,
    List<CredentialVector> Credentials,
    List<VoteVector> Votes,
    List<DisclosureVector> Disclosures,
    List<EventVector> Events)
{
    private static readonly JsonSerializerOptions Layout = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        Converters = { new HexConverter() },
    };

    public static VectorFile Make() => new(
        Cast.ChainId,
        [.. Cast.All.Select(one => new PersonVector(one.Name, one.Did, one.Seed))],
        EntryVectors.MakeCircleIds(),
        EntryVectors.MakeEntries(),
        HistoryVectors.Make(),
        BoxVectors.MakeSealed(),
        BoxVectors.MakeKeyed(),
        SignatureVectors.MakeCredentials(),
        SignatureVectors.MakeVotes(),
        DisclosureVectors.Make(),
        EventVectors.Make());

    public static VectorFile Parse(string json) => JsonSerializer.Deserialize<VectorFile>(json, Layout)!;

    public string ToJson() => JsonSerializer.Serialize(this, Layout) + "\n";

    /// <summary>Writes a long run of one byte as <c>61{65536}</c>, which keeps the cases at the limits small.</summary>
    private sealed partial class HexConverter : JsonConverter<byte[]>
    {
        private const int MinRunBytes = 100;

        [GeneratedRegex(@"(?<byte>..)\{(?<count>\d+)\}", RegexOptions.None, 10_000)]
        private static partial Regex Run { get; }

        public override byte[] Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Convert.FromHexString(Run.Replace(
                reader.GetString()!,
                run => string.Concat(Enumerable.Repeat(run.Groups["byte"].Value, int.Parse(run.Groups["count"].Value)))));

        public override void Write(Utf8JsonWriter writer, byte[] value, JsonSerializerOptions options)
        {
            var text = new StringBuilder();
            for (var rest = value.AsSpan(); !rest.IsEmpty;)
            {
                var end = rest.IndexOfAnyExcept(rest[0]);
                var run = end < 0 ? rest : rest[..end];
                text.Append(run.Length < MinRunBytes ? Convert.ToHexStringLower(run) : $"{run[0]:x2}{{{run.Length}}}");
                rest = rest[run.Length..];
            }

            writer.WriteStringValue(text.ToString());
        }
    }
}

internal sealed record PersonVector(string Name, string Did, byte[] Seed);

internal sealed record CircleIdVector(string Name, byte[] Terms, string Creator, string Id);

internal sealed record EntryVector(string Name, byte[] Entry, string? Id, string? Error);

internal sealed record HistoryVector(string Name, List<StepVector> Steps);

/// <param name="Members">The roster after a valid entry, as "alice:owner bob:invited".</param>
internal sealed record StepVector(
    string Name, byte[] Entry, string? Members = null, string? Banned = null, byte[]? Hash = null, string? Refusal = null);

/// <param name="Key">An audience key, or the Ed25519 seed of a sealed box's reader.</param>
/// <param name="Plaintext">Null, without an error, if the box is not for that key.</param>
internal sealed record BoxVector(
    string Name, string Circle, string Sender, byte[] Box, byte[] Key, byte[]? Plaintext = null, string? Error = null);

/// <param name="Person">Null if the credential is invalid.</param>
internal sealed record CredentialVector(
    string Name, byte[] Identity, byte[] Installation, string? Person = null, string? Key = null);

internal sealed record VoteVector(string Name, string Poll, string Person, byte[] Vote, bool IsValid);

/// <param name="Picture">The file of the event's last attachment, if the report has it.</param>
/// <param name="IsProven">If so, Alice has signed the event.</param>
internal sealed record DisclosureVector(
    string Name, byte[] Event, bool WithText, byte[]? Picture, byte[] Reported, bool IsProven);

internal sealed record EventVector(string Name, byte[] Event, bool IsByAgent, string? Error);

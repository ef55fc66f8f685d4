using System.Buffers;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Vivim.Agents.Ai.Wire;

/// <summary>The JSON for a provider. Its large values stay in the caller's buffer, and are sent from there.</summary>
internal sealed class RequestBody
{
    private readonly List<ReadOnlyMemory<byte>> segments = [];
    private readonly List<Gap> gaps = [];

    /// <summary>Whether the last content has been written to its end. A provider cannot charge half a request.</summary>
    public bool IsSent { get; private set; }

    /// <summary>Returns a node that stands for a value's JSON.</summary>
    public JsonNode SpliceValue(ReadOnlyMemory<byte> json) => JsonValue.Create(new Splice(this, json, IsString: false))!;

    /// <summary>Returns a node that stands for a string, given its escaped characters without the quotes.</summary>
    public JsonNode SpliceString(ReadOnlyMemory<byte> text) => JsonValue.Create(new Splice(this, text, IsString: true))!;

    /// <summary>Serializes the request. Call it once.</summary>
    public RequestBody Write(JsonObject request)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, JsonAccess.Writing)) request.WriteTo(writer);
        var position = 0;
        foreach (var gap in gaps)
        {
            segments.Add(buffer.WrittenMemory[position..gap.Start]);
            segments.Add(gap.Bytes);
            position = gap.End;
        }

        segments.Add(buffer.WrittenMemory[position..]);
        return this;
    }

    public HttpContent CreateContent()
    {
        IsSent = false;
        return new SegmentContent(this) { Headers = { ContentType = new("application/json") } };
    }

    /// <summary>A range of the serialized request, and the bytes that replace it.</summary>
    private sealed record Gap(int Start, int End, ReadOnlyMemory<byte> Bytes);

    [JsonConverter(typeof(SpliceConverter))]
    private sealed record Splice(RequestBody Body, ReadOnlyMemory<byte> Bytes, bool IsString);

    private sealed class SpliceConverter : JsonConverter<Splice>
    {
        public override Splice Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, Splice value, JsonSerializerOptions options)
        {
            writer.WriteStringValue("");
            var end = (int)writer.BytesCommitted + writer.BytesPending;

            // A string goes between the two quotes, and any other value replaces them.
            value.Body.gaps.Add(value.IsString ? new(end - 1, end - 1, value.Bytes) : new(end - 2, end, value.Bytes));
        }
    }

    private sealed class SegmentContent(RequestBody body) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            foreach (var segment in body.segments) await stream.WriteAsync(segment, cancellationToken);
            body.IsSent = true;
        }

        protected override bool TryComputeLength(out long length)
        {
            length = body.segments.Sum(segment => (long)segment.Length);
            return true;
        }
    }
}

using System.Text.Json;
using Google.Protobuf;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Json;

/// <summary>
/// Writes a block as JSON, piece by piece. The transcoder would make the whole text in pooled buffers of many megabytes.
/// The pool keeps such buffers for each thread, outside the node's budget.
/// </summary>
internal static class BlockJson
{
    private const int PieceBytes = 24 * 1024;

    /// <summary>Answers a call with the block.</summary>
    /// <returns>An empty message for the transcoder, whose output is discarded.</returns>
    public static async Task<GetBlockResponse> Answer(HttpResponse response, GetBlockResponse block, CancellationToken cancellation)
    {
        response.ContentType = "application/json; charset=utf-8";
        await Write(response.Body, block, cancellation);
        response.Body = Stream.Null;
        return new();
    }

    private static async Task Write(Stream body, GetBlockResponse block, CancellationToken cancellation)
    {
        await using var json = new Utf8JsonWriter(body);
        json.WriteStartObject();
        json.WriteString("height", $"{block.Height}");
        json.WriteString("timeMs", $"{block.TimeMs}");
        json.WriteString("blockId", block.BlockId);
        foreach (var field in GetBlockResponse.Descriptor.Fields.InFieldNumberOrder())
        {
            if (field.Accessor.GetValue(block) is not ByteString { Memory: var rest }) continue;
            json.WritePropertyName(field.JsonName);
            for (; rest.Length > PieceBytes; rest = rest[PieceBytes..])
            {
                json.WriteBase64StringSegment(rest.Span[..PieceBytes], isFinalSegment: false);
                await json.FlushAsync(cancellation);
            }

            json.WriteBase64StringSegment(rest.Span, isFinalSegment: true);
        }

        json.WriteEndObject();
    }
}

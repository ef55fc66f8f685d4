using System.Globalization;
using Google.Protobuf;
using Vivim.Agents.Oversight;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.Decisions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Archive;

/// <summary>Serves the log's segments as files, as agents.proto describes. Thread-safe.</summary>
public sealed class ArchiveReader
{
    private const int ChunkBytes = 512 << 10;

    private readonly AgentStore store;

    internal ArchiveReader(AgentStore store) => this.store = store;

    /// <summary>Lists the segments, oldest first.</summary>
    public async Task<ListLogSegmentsResponse> List(ListLogSegmentsRequest request, CancellationToken cancellation)
    {
        var limit = RequestFields.ValidateLimit(request.PageSize);
        long after = 0;
        if (request.PageToken.Length > 0 && !long.TryParse(request.PageToken, CultureInfo.InvariantCulture, out after))
        {
            throw ErrorReason.InvalidArgument.Because("page_token must be the next_page_token of an earlier answer");
        }

        var page = await store.ReadForCaller(tables => tables.Segments.List(after, limit), cancellation);
        return new ListLogSegmentsResponse
        {
            Segments = { page },
            NextPageToken = page.Count == limit ? $"{page[^1].FirstSequence}" : "",
        };
    }

    /// <summary>Reads a part of a segment's file.</summary>
    public async Task<ReadLogSegmentResponse> Read(ReadLogSegmentRequest request, CancellationToken cancellation)
    {
        var offset = (int)Math.Min(request.Offset, LogSegmentCodec.MaxBytes);
        var data = await store.ReadForCaller(
            tables => tables.Segments.ReadFile(request.FirstSequence, offset, ChunkBytes), cancellation);
        return data is null
            ? throw ErrorReason.DecisionUnknown.Because(
                $"no segment begins at entry {request.FirstSequence}; it may have become older than decision-log.keep")
            : new ReadLogSegmentResponse { Data = ByteString.CopyFrom(data) };
    }
}

using System.CommandLine;
using Google.Protobuf;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Commands.Publishing;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Decisions;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing.Auditing;

/// <summary><c>vivim audit export|verify|show</c>: the archive of the agents' log, as files.</summary>
internal static class SegmentCommands
{
    /// <summary>The log has assigned tasks and the models' reasons.</summary>
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static Command Export(CommandRunner vivim)
    {
        var target = new Argument<DirectoryInfo>("FOLDER") { Description = "It gets the segments that it lacks" };
        var command = new Command("export", "Save the log's archived segments as files") { target };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var segments = await ListSegmentsAsync(agents, cancellationToken);
            var folder = Directory.CreateDirectory(context.Arguments.GetRequiredValue(target).FullName).FullName;
            var saved = 0;
            foreach (var segment in segments)
            {
                if (await TrySaveAsync(agents, segment, folder, cancellationToken)) saved++;
            }

            var lastSequence = segments.LastOrDefault()?.LastSequence ?? 0;
            context.Terminal.Show(
                new { segments = segments.Count, saved, lastSequence },
                ("segments", segments.Count), ("newly saved", saved), ("up to entry", lastSequence));
            if (segments.Count > 0) return;
            context.Terminal.Remark($"The log has no segments. Its entries move there after decision-log.archive-after.");
        });
    }

    public static Command Verify(CommandRunner vivim)
    {
        var paths = CreatePaths();
        var trusted = GenesisCommand.Trusted();
        var author = new Option<string?>("--anchored-by")
        {
            Description = "The log's DID, as 'vivim audit' shows it. Anybody can anchor a log of their own",
            HelpName = "DID",
        };
        var command = new Command("verify", "Verify exported segments against their anchors, at any node of the chain")
        {
            paths, author, trusted,
        };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var files = SegmentFile.List(context.Arguments.GetRequiredValue(paths));
            var sender = ParseSender(context.Arguments.GetValue(author));
            var genesis = await GenesisCommand.TrustedOrNodesAsync(
                context, context.Arguments.GetValue(trusted), cancellationToken);
            await ChainStall.TryAwaitCertifiedAsync(context, cancellationToken);
            var verifier = new SegmentVerifier(context.Client, genesis, sender);
            foreach (var file in files) await verifier.VerifyAsync(file, cancellationToken);

            var ranges = verifier.ListRanges();
            context.Terminal.Show(
                new { segments = files.Count, entries = ranges, anchors = verifier.Anchors, anchoredBy = $"{verifier.Sender}" },
                ("segments", files.Count),
                ("entries", string.Join(", ", ranges.Select(range => $"{range.First} to {range.Last}"))),
                ("anchors", verifier.Anchors),
                ("anchored by", $"{verifier.Sender}"));
            return ranges is [var first, var second, ..]
                ? throw new CommandFailedException(
                    "SEGMENT_MISSING", $"no file has entries {first.Last + 1} to {second.First - 1}")
                : ExitCodes.Success;
        });
    }

    public static Command Show(CommandRunner vivim)
    {
        var paths = CreatePaths();
        var command = new Command("show", "Print the entries of exported segments, without a node and unverified") { paths };
        return vivim.Run(command, (context, cancellationToken) =>
        {
            foreach (var file in SegmentFile.List(context.Arguments.GetRequiredValue(paths)))
            {
                var entries = SegmentFile.Read(file).Batches.SelectMany(batch => batch.Entries);
                foreach (var bytes in entries.Where(one => !one.IsEmpty))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    var entry = ParseEntry(file, bytes);
                    if (context.Terminal.IsJson) context.Terminal.WriteJsonLine(JsonFormatter.Default.Format(entry));
                    else context.ShowAnswer(entry, page => page.WriteLog([entry]));
                }
            }

            return Task.FromResult(ExitCodes.Success);
        });
    }

    private static Argument<FileSystemInfo[]> CreatePaths() =>
        new("PATHS") { Description = "Segments, or folders of them", Arity = ArgumentArity.OneOrMore };

    private static Did? ParseSender(string? text)
    {
        if (text is null) return null;
        return Did.TryParse(text, out var did) && did.Method == DidMethod.Vivim
            ? did
            : throw new CommandFailedException(
                "INVALID_ARGUMENT", "--anchored-by needs a did:vivim, as 'vivim audit' shows it");
    }

    private static V1.DecisionLogEntry ParseEntry(string file, ByteString bytes)
    {
        try
        {
            var entry = V1.DecisionLogEntry.Parser.ParseFrom(bytes);
            if (entry.AtMs >= 0 && entry.AtMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()) return entry;
        }
        catch (InvalidProtocolBufferException)
        {
            // It is as damaged as an entry with an impossible time.
        }

        throw new InvalidDataException($"{file} has a damaged entry");
    }

    private static async Task<List<V1.LogSegmentInfo>> ListSegmentsAsync(
        AgentOperator agents, CancellationToken cancellationToken)
    {
        List<V1.LogSegmentInfo> segments = [];
        var request = new V1.ListLogSegmentsRequest { PageSize = AgentArguments.MaxPage };
        while (true)
        {
            var page = await agents.ListLogSegmentsAsync(request, cancellationToken);
            var isAscending = page.Segments.Count > 0
                && page.Segments[0].FirstSequence > (segments.LastOrDefault()?.FirstSequence ?? 0);
            if (!isAscending) return segments;
            segments.AddRange(page.Segments);
            if (page.NextPageToken.Length == 0) return segments;
            request.PageToken = page.NextPageToken;
        }
    }

    /// <returns>False if the folder has the segment already.</returns>
    private static async Task<bool> TrySaveAsync(
        AgentOperator agents, V1.LogSegmentInfo segment, string folder, CancellationToken cancellationToken)
    {
        var hash = Hash256.FromHex(segment.Sha256);
        var file = new FileInfo(Path.Combine(folder, SegmentFile.GetName(segment, hash)));
        if (file.Exists)
        {
            return AnchorCommand.HashOf(file) == hash
                ? false
                : throw new CommandFailedException(
                    "FILE_EXISTS", $"{file} differs from its segment: remove it, and export again");
        }

        using var bytes = new MemoryStream();
        while (bytes.Length < Math.Min(segment.Bytes, LogSegmentCodec.MaxBytes))
        {
            var request = new V1.ReadLogSegmentRequest { FirstSequence = segment.FirstSequence, Offset = (uint)bytes.Length };
            if ((await agents.ReadLogSegmentAsync(request, cancellationToken)).Data is not { IsEmpty: false } data) break;
            data.WriteTo(bytes);
        }

        var content = bytes.ToArray();
        if (Hash256.Of(content) != hash)
        {
            throw new CommandFailedException(
                "SEGMENT_INVALID", $"the node's segment from entry {segment.FirstSequence} is damaged; see: vivim audit");
        }

        DurableFile.Create(file.ToString(), content, OwnerOnly);
        return true;
    }
}

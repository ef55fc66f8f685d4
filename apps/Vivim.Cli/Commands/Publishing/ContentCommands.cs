using System.CommandLine;
using System.Text;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Publishing;

/// <summary><c>vivim content</c>: files, named by their CIDs.</summary>
internal static class ContentCommands
{
    /// <summary>A hostile node may send thousands of rows, and laying them out would take minutes.</summary>
    private const int DefaultRows = 100;

    public static Command Build(CommandRunner vivim) => new("content", "Store, fetch, verify and pin files by their CIDs")
    {
        Put(vivim),
        Get(vivim),
        Verify(vivim),
        Pin(vivim),
        Unpin(vivim),
        Pins(vivim),
        Uploads(vivim),
        Abort(vivim),
    };

    private static Command Put(CommandRunner vivim)
    {
        var (file, reason) = (new Argument<FileInfo>("FILE") { Description = "The file to store" }, ReasonOption());
        var resume = new Option<bool>("--resume") { Description = "Continue an interrupted upload of this file at this node" };
        var command = new Command("put", "Upload a file, pin it, and print its CID") { file, resume, reason };
        return Run(vivim, command, async (content, context, cancellationToken) =>
        {
            var (source, arguments) = (context.Arguments.GetRequiredValue(file), context.Arguments);
            await using var bytes = RegularFile.Open(source.FullName);
            // The key tells the node nothing, and a changed file gets another session.
            var writtenAt = File.GetLastWriteTimeUtc(bytes.SafeFileHandle);
            var key = Hash256.Of(Encoding.UTF8.GetBytes($"{source.FullName} {writtenAt.Ticks}")).ToString();
            var (stored, sent) = await TransferAsync(context, "upload", "add --resume to continue", progress =>
                content.PutAsync(bytes, key, arguments.GetValue(resume), arguments.GetValue(reason) ?? "", progress, cancellationToken));
            context.Terminal.Show(
                new { cid = $"{stored.Cid}", profile = UnixFs.Profile, size = stored.Size, type = stored.MediaType, sentBytes = sent },
                ("cid", stored.Cid), ("profile", UnixFs.Profile), ("bytes", stored.Size), ("type", stored.MediaType),
                ("sent now", sent < stored.Size ? sent : null));
        });
    }

    private static Command Get(CommandRunner vivim)
    {
        var cid = CidArgument();
        var output = new Option<FileInfo>("--output", "-o") { Description = "The new file to write", Required = true, HelpName = "FILE" };
        var command = new Command("get", "Download a file, and verify each leaf. Repeating the command continues it") { cid, output };
        return Run(vivim, command, async (content, context, cancellationToken) =>
        {
            var (wanted, target) = (context.Arguments.GetValue(cid), context.Arguments.GetRequiredValue(output));
            var got = await OutputFile.ResumeAsync(target, wanted.ToString()[^8..], file =>
                TransferAsync(context, "download", "repeat the command to continue", progress =>
                    content.GetAsync(wanted, file, progress, cancellationToken)));
            Show(context.Terminal, wanted, got);
        });
    }

    private static Command Verify(CommandRunner vivim)
    {
        var cid = CidArgument();
        var file =
            new Argument<FileInfo?>("FILE") { Description = "A file to compare; no node is needed", Arity = ArgumentArity.ZeroOrOne };
        var command =
            new Command("verify", "Check that a file has this CID, or else that the cluster can deliver every leaf") { cid, file };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var wanted = context.Arguments.GetValue(cid);
            if (context.Arguments.GetValue(file) is { } local)
            {
                await using var bytes = RegularFile.Open(local.FullName);
                var tree = FileTree.Of(bytes);
                if (tree.Cid != wanted) throw new CommandFailedException("CID_MISMATCH", $"the file {local} is {tree.Cid}, not {wanted}");
                Show(context.Terminal, wanted, new Downloaded(tree.Size, 0, []));
                return ExitCodes.Success;
            }

            using var key = context.OpenKey();
            Show(context.Terminal, wanted, await TransferAsync(context, "verify", "try again", progress =>
                context.Client.Content(key).GetAsync(wanted, Stream.Null, progress, cancellationToken)));
            return ExitCodes.Success;
        });
    }

    private static Command Pin(CommandRunner vivim)
    {
        var (cid, reason) = (CidArgument(), ReasonOption());
        var command = new Command("pin", "Keep a file that the cluster holds; it counts against your quota") { cid, reason };
        return Run(vivim, command, async (content, context, cancellationToken) =>
        {
            var pin = await content.PinAsync(context.Arguments.GetValue(cid), context.Arguments.GetValue(reason) ?? "", cancellationToken);
            context.Terminal.ShowLine(View(pin), $"{pin.Cid} is pinned; replicas: {Replicas(pin)}");
        });
    }

    private static Command Unpin(CommandRunner vivim)
    {
        var cid = CidArgument();
        var owner = new Option<string>("--owner") { Description = "Remove this owner's pin, as an operator", HelpName = "DID" };
        owner.Validators.Add(result =>
        {
            if (!Did.TryParse(result.GetValueOrDefault<string>(), out _)) result.AddError("DID is did:vivim:b… or did:key:z6Mk…");
        });
        var command = new Command("unpin", "Remove your pin. The nodes free a file without pins after a grace period") { cid, owner };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var (named, other) = (context.Arguments.GetValue(cid), context.Arguments.GetValue(owner));
            using var key = other is null ? context.OpenKey() : context.OpenOperatorKey();
            var removed = await context.Client.Content(key).UnpinAsync(named, other is null ? null : Did.Parse(other), cancellationToken);
            context.Terminal.ShowLine(new { cid = $"{named}", removed }, $"{named} {(removed ? "is unpinned" : "had no such pin")}");
            return ExitCodes.Success;
        });
    }

    private static Command Pins(CommandRunner vivim)
    {
        var all = new Option<bool>("--all") { Description = "List the pins of all owners, as an operator" };
        var limit = LimitOption.Of("The most pins to list", DefaultRows);
        var command = new Command("pins", "List your pins, the nodes that hold each file, and your quota") { all, limit };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var (ofAll, most) = (context.Arguments.GetValue(all), Math.Max(0, context.Arguments.GetValue(limit)));
            using var key = ofAll ? context.OpenOperatorKey() : context.OpenKey();
            var (content, pins, page) = (context.Client.Content(key), new List<V1.ContentPin>(), new V1.ListPinsResponse());
            do
            {
                page = await content.ListPinsAsync(ofAll, page.NextPageToken, cancellationToken);
                pins.AddRange(page.Pins);
            }
            while (page.NextPageToken.Length > 0 && page.Pins.Count > 0 && pins.Count < most);
            Show(context.Terminal, [.. pins.Take(most)], page, ofAll);
            if (pins.Count > most || page.NextPageToken.Length > 0) context.Terminal.Remark($"There are more pins: raise --limit.");
            return ExitCodes.Success;
        });
    }

    private static Command Uploads(CommandRunner vivim) => Run(
        vivim,
        new Command("uploads", "List your unfinished uploads at this node; each counts against your quota"),
        async (content, context, cancellationToken) =>
        {
            var uploads = (await content.ListUploadsAsync(cancellationToken)).Take(DefaultRows).ToList();
            context.Terminal.Show(
                new { uploads = uploads.Select(upload => new { upload.SessionId, upload.Size, upload.ExpiresAtMs }) },
                page => page.Table(["session", "bytes"], uploads.Select(upload => (object?[])[upload.SessionId, upload.Size])));
        });

    private static Command Abort(CommandRunner vivim)
    {
        var session = new Argument<string>("SESSION") { Description = "The upload, as 'vivim content uploads' lists it" };
        var command = new Command("abort", "Delete an unfinished upload") { session };
        return Run(vivim, command, async (content, context, cancellationToken) =>
        {
            var id = context.Arguments.GetRequiredValue(session);
            await content.AbortUploadAsync(id, cancellationToken);
            context.Terminal.ShowLine(new { aborted = id }, $"{id} is aborted");
        });
    }

    private static Argument<Cid> CidArgument() => new("CID")
    {
        Description = "The file's CID, as 'vivim content put' prints it",
        CustomParser = result =>
        {
            if (!Cid.TryParse(PastedText.CleanCode(result.Tokens[0].Value), out var cid)) result.AddError(Cid.Form);
            return cid;
        },
    };

    private static Option<string> ReasonOption() => new("--reason") { Description = "A note on why the file is kept", HelpName = "TEXT" };

    private static Command Run(CommandRunner vivim, Command command, Func<ContentClient, CommandContext, CancellationToken, Task> body) =>
        vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            await body(context.Client.Content(key), context, cancellationToken);
            return ExitCodes.Success;
        });

    /// <param name="remedy">Added to the message if the connection breaks after the transfer has begun.</param>
    private static Task<T> TransferAsync<T>(
        CommandContext context, string phase, string remedy, Func<TransferProgress, Task<T>> transfer) =>
        ProgressBars.RunAsync(context.Terminal, async report =>
        {
            const int drawnFromBytes = 8 << 20;
            var hasBegun = false;
            try
            {
                return await transfer((done, total) =>
                {
                    hasBegun |= done > 0;
                    if (total >= drawnFromBytes) report($"{phase} (MiB)", done >> 20, total >> 20);
                });
            }
            catch (VivimException e) when (e.IsTransient && hasBegun)
            {
                throw new VivimException(e.Reason, $"{e.Message.TrimEnd('.')}; then {remedy}", e);
            }
        });

    private static void Show(Terminal terminal, Cid cid, Downloaded got)
    {
        var refused = got.Refused.Select(sender => $"{sender.Node}: {sender.Reason}").ToList();
        terminal.Show(
            new { verified = true, cid = cid.ToString(), size = got.Size, receivedBytes = got.ReceivedBytes, refused },
            ("verified", cid), ("bytes", got.Size), ("refused", refused.Count > 0 ? refused : null));
    }

    private static void Show(Terminal terminal, List<V1.ContentPin> pins, V1.ListPinsResponse last, bool ofAll) => terminal.Show(
        new { pins = pins.ConvertAll(View), usedBytes = last.UsedBytes, quotaBytes = last.QuotaBytes > 0 ? last.QuotaBytes : (ulong?)null },
        page =>
        {
            page.Table(
                ["cid", "bytes", "replicas", "on", "reason", .. ofAll ? (string[])["owner"] : []],
                pins.Select(pin => (object?[])
                    [pin.Cid, pin.Size, Replicas(pin), string.Join(", ", pin.Holders), pin.Reason, .. ofAll ? (string[])[pin.Owner] : []]));
            if (last.QuotaBytes > 0) page.Line($"You use {last.UsedBytes} of {last.QuotaBytes} bytes.");
        });

    private static string Replicas(V1.ContentPin pin) => $"{pin.Holders.Count} of {pin.WantedReplicas}";

    private static object View(V1.ContentPin pin) => new { pin.Cid, pin.Owner, pin.Reason, pin.Size, pin.Holders, pin.WantedReplicas };
}

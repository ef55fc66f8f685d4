using System.Collections;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Sessions;

/// <summary>What a caller says about a new upload. <see cref="Upload"/> explains the optional fields.</summary>
/// <param name="Size">The bytes of the whole file.</param>
/// <param name="Key">If not empty, the same owner, key and size find the same session again.</param>
public sealed record NewUpload(ulong Size, string Key = "", string Reason = "", string Metadata = "", string Concat = "");

/// <summary>
/// The upload sessions of one node. Each survives a kill at any moment. Others' sessions are SESSION_UNKNOWN to a caller.
/// </summary>
public sealed class Uploads : IDisposable
{
    /// <summary>The Upload-Concat header of a tus upload that is only a piece of a file.</summary>
    public const string Partial = "partial";

    /// <summary>The most open uploads of one owner.</summary>
    public const int MaxOfOwner = 16;

    private const int MaxOfOrigin = 128, MaxInAll = 16_384;
    private const int MaxKeyBytes = 64, IdLength = 32;

    private readonly ContentStores stores;
    private readonly LocalSource local;
    private readonly Pins pins;
    private readonly ConcurrentDictionary<string, UploadFile> files = new(StringComparer.Ordinal);

    /// <summary>An owner creates one session at a time. An id is held while its session has files but no row.</summary>
    private readonly KeyedLimiter owners = KeyedLimiter.CreateOnePerKey(), sessions = KeyedLimiter.CreateOnePerKey();

    /// <summary>The sessions that are being created, by their ids. They count against the limits before they have rows.</summary>
    private readonly ConcurrentDictionary<string, Upload> creating = new(StringComparer.Ordinal);

    internal Uploads(ContentStores stores, LocalSource local, Pins pins) => (this.stores, this.local, this.pins) = (stores, local, pins);

    /// <summary>Creates a session, or finds the one with this key.</summary>
    /// <exception cref="CallRefusedException">STORAGE_QUOTA_EXCEEDED, UPLOADS_LIMITED, DISK_FULL or INVALID_ARGUMENT.</exception>
    public Task<Upload> Create(ContentCaller caller, NewUpload wanted, CancellationToken cancellation) =>
        Create(caller, wanted, stores.QuotaOf(caller), cancellation);

    /// <summary>Finds a session, and what has arrived of its file.</summary>
    /// <exception cref="CallRefusedException">SESSION_UNKNOWN.</exception>
    public Task<(Upload Upload, UploadProgress Progress)> Find(ContentCaller caller, string id, CancellationToken cancellation) => Use(
        caller,
        id,
        async (upload, file) => file.Exists
            ? (upload with { Cid = null }, await file.Use(parts => parts.Progress(), cancellation))
            : (upload, new UploadProgress(upload.Size, new BitArray(Part.Count(upload.Size), defaultValue: true))),
        cancellation);

    /// <summary>Lists the caller's sessions that are neither complete nor expired, the oldest first.</summary>
    public Task<List<Upload>> List(ContentCaller caller, CancellationToken cancellation) =>
        stores.Disk.Run(() => stores.Uploads.UnfinishedOf(caller.Owner).FindAll(upload => upload.ExpiresAtMs > stores.NowMs), cancellation);

    /// <summary>Opens a session for writing.</summary>
    /// <exception cref="CallRefusedException">SESSION_UNKNOWN.</exception>
    public Task<UploadWriter> Open(ContentCaller caller, string id, CancellationToken cancellation) =>
        Use(caller, id, (_, file) => Task.FromResult(new UploadWriter(stores, file)), cancellation);

    /// <summary>
    /// Stores the file, pins it for the caller, and in a cluster waits until a second node holds it. Calling again is
    /// harmless, after success or a crash at any step.
    /// </summary>
    /// <exception cref="CallRefusedException">
    /// SESSION_UNKNOWN, UPLOAD_INCOMPLETE, TAKEN_DOWN or FILE_TAKEN_DOWN. After CONTENT_UNAVAILABLE, call again.
    /// </exception>
    public async Task<ContentFile> Complete(ContentCaller caller, string id, CancellationToken cancellation)
    {
        var (upload, stored) = await StoreOrAbort(caller, id, cancellation);
        stored ??= await PinAgain(caller, upload, cancellation);
        await pins.ConfirmUpload(stored, cancellation);
        return stored;
    }

    /// <summary>Deletes a session, and frees its space and its share of the quota.</summary>
    /// <exception cref="CallRefusedException">SESSION_UNKNOWN.</exception>
    public async Task Abort(ContentCaller caller, string id, CancellationToken cancellation) =>
        await Delete(await Require(caller, id, cancellation));

    /// <summary>Joins whole partial uploads into a completed one, and deletes them (the concatenation extension of tus).</summary>
    /// <param name="wanted">Its size is ignored.</param>
    /// <param name="pace">Waits until the caller may have this many bytes copied.</param>
    /// <exception cref="CallRefusedException">
    /// As <see cref="Create(ContentCaller, NewUpload, CancellationToken)"/>, or UPLOAD_INCOMPLETE.
    /// </exception>
    public async Task<Upload> Join(
        ContentCaller caller, NewUpload wanted, IReadOnlyList<string> ids, Func<int, ValueTask> pace, CancellationToken cancellation)
    {
        if (ids.Count is 0 or >= MaxOfOwner || ids.Distinct().Count() < ids.Count)
            throw ErrorReason.InvalidArgument.Because($"a final upload joins 1 to {MaxOfOwner - 1} different partial uploads");
        var found = await Task.WhenAll(ids.Select(id => Find(caller, id, cancellation)));
        if (found.Any(piece => piece.Upload.Concat != Partial || piece.Progress.Offset < piece.Upload.Size))
            throw ErrorReason.UploadIncomplete.Because("a final upload joins only partial uploads that have all their bytes");
        // The pieces already count against the quota, and they go when the whole is stored.
        var (size, quota) = (found.Sum(piece => piece.Upload.Size), stores.QuotaOf(caller));
        var room = caller.IsOperator ? quota : new Quota(quota.Bytes + size, quota.Claims + ids.Count);
        var whole = await Create(caller, wanted with { Size = (ulong)size }, room, cancellation);
        try
        {
            await (await Open(caller, whole.Id, cancellation)).Append(0, Pieces(), isAtomic: false);
            whole = whole with { Cid = (await Complete(caller, whole.Id, cancellation)).Cid };
        }
        catch
        {
            await DeleteIfThere(whole);
            throw;
        }

        foreach (var piece in found) await DeleteIfThere(piece.Upload);
        return whole;

        async IAsyncEnumerable<ReadOnlyMemory<byte>> Pieces()
        {
            foreach (var (piece, _) in found)
            {
                var from = await Open(caller, piece.Id, cancellation);
                for (var part = 0; part < Part.Count(piece.Size); part++)
                {
                    await pace(Part.Size(piece.Size, part));
                    yield return await from.Read(part, cancellation);
                }
            }
        }
    }

    public void Dispose()
    {
        owners.Dispose();
        sessions.Dispose();
    }

    /// <summary>
    /// Deletes the joins that an earlier process has left unfinished. Their owners never learned their ids, so nobody can resume them.
    /// Call it before the first call.
    /// </summary>
    internal async Task DeleteUnfinishedJoins(CancellationToken cancellation)
    {
        foreach (var join in await stores.Disk.Run(stores.Uploads.UnfinishedJoins, cancellation)) await Delete(join);
    }

    /// <summary>Deletes expired sessions, and files that a crash has left without a session.</summary>
    /// <returns>The bytes freed.</returns>
    internal async Task<long> Sweep(CancellationToken cancellation)
    {
        var freed = 0L;
        foreach (var upload in await stores.Disk.Run(() => stores.Uploads.ExpiredAt(stores.NowMs), cancellation))
            freed += await DeleteIfThere(upload);
        return freed + await stores.Disk.Run(SweepOrphans, cancellation);
    }

    /// <summary>Deletes all sessions of a deleted account. A completed one still has its file's name and reason.</summary>
    internal async Task DeleteAll(string owner, CancellationToken cancellation)
    {
        foreach (var upload in await stores.Disk.Run(() => stores.Uploads.ListOf(owner), cancellation)) await DeleteIfThere(upload);
    }

    private static string IdOf(ContentCaller caller, NewUpload wanted) => wanted.Key.Length == 0
        ? RandomNumberGenerator.GetHexString(IdLength, lowercase: true)
        : Hash256.Of(Encoding.UTF8.GetBytes($"{caller.Owner} {wanted.Size} {wanted.Key}")).ToString()[..IdLength];

    private string PathOf(string id) => Path.Combine(stores.Folder.Uploads, id);

    private string Reservation(string id) => $"upload {local.Name} {id}";

    private async Task<Upload> Create(ContentCaller caller, NewUpload wanted, Quota quota, CancellationToken cancellation)
    {
        Pins.RequireReason(wanted.Reason);
        stores.Takedowns.RequireStorable(caller.Owner);
        if (wanted.Size > UnixFs.MaxFileBytes) throw ErrorReason.InvalidArgument.Because($"a file has at most {UnixFs.MaxFileBytes} bytes");
        if (Encoding.UTF8.GetByteCount(wanted.Key) > MaxKeyBytes)
            throw ErrorReason.InvalidArgument.Because($"a key has at most {MaxKeyBytes} bytes");
        var expiresAtMs = stores.NowMs + (long)stores.Settings.UploadExpiresAfter.TotalMilliseconds;
        var upload = new Upload(IdOf(caller, wanted), caller.Owner, (long)wanted.Size, expiresAtMs)
        {
            Origin = caller.Origin,
            Reason = wanted.Reason,
            Metadata = wanted.Metadata,
            Concat = wanted.Concat,
        };
        if (await stores.Disk.Run(() => FindDead(upload.Id), cancellation) is { } dead) await Delete(dead);
        using var ownerTurn = await owners.Take(upload.Owner, cancellation);
        using var sessionTurn = await sessions.Take(upload.Id, cancellation);
        if (await stores.Disk.Run(() => stores.Uploads.Find(upload.Id), cancellation) is { } known) return known;
        try
        {
            await RequirePlace(upload, cancellation);
            return await Add(upload, quota, cancellation);
        }
        finally
        {
            creating.TryRemove(upload.Id, out _);
        }
    }

    /// <summary>Takes a place among the open sessions. One that gets its row meanwhile counts twice, and none is missed.</summary>
    private async Task RequirePlace(Upload upload, CancellationToken cancellation)
    {
        List<Upload> earlier;
        lock (creating)
        {
            earlier = [.. creating.Values];
            creating[upload.Id] = upload;
        }

        var open = await stores.Disk.Run(() => stores.Uploads.CountOpen(upload.Owner, upload.Origin, stores.NowMs), cancellation);
        var ofOrigin = open.OfOrigin + earlier.Count(other => other.Origin == upload.Origin);
        if (open.OfOwner >= MaxOfOwner || ofOrigin >= MaxOfOrigin || open.InAll + earlier.Count >= MaxInAll)
        {
            throw ErrorReason.UploadsLimited.Because();
        }
    }

    private async Task<Upload> Add(Upload upload, Quota quota, CancellationToken cancellation)
    {
        if (quota != Quota.Unlimited && upload.Size <= quota.Bytes) stores.Total.RequireRoom(upload.Size);
        await stores.Claims(
            claims => claims.Reserve(upload.Owner, Reservation(upload.Id), upload.Size, upload.ExpiresAtMs, quota), cancellation);
        try
        {
            // Only a file that the caller may store is worth the caches.
            await stores.Reserve.MakeRoom(upload.Size, cancellation);
        }
        catch
        {
            await stores.Claims(claims => claims.Release(upload.Owner, Reservation(upload.Id)), CancellationToken.None);
            throw;
        }

        stores.Total.Add(upload.Size);
        await stores.Disk.Run(
            () =>
            {
                PartFile.Delete(PathOf(upload.Id));
                PartFile.Create(PathOf(upload.Id));
                files.TryAdd(upload.Id, new UploadFile(stores, PathOf(upload.Id), upload.Size, isNew: true));
                stores.Uploads.Add(upload);
            },
            CancellationToken.None);
        return upload;
    }

    private async Task<Upload> Require(ContentCaller caller, string id, CancellationToken cancellation) =>
        await stores.Disk.Run(() => stores.Uploads.Find(id), cancellation) is { } upload
        && upload.Owner == caller.Owner && upload.ExpiresAtMs > stores.NowMs
            ? upload
            : throw ErrorReason.SessionUnknown.Because();

    /// <summary>Finds a session that has expired, or that a crash during its abort has left without a file.</summary>
    private Upload? FindDead(string id)
    {
        // Completing records the CID before it moves the file, so looking in this order never mistakes it for a loss.
        var (hasFile, upload) = (File.Exists(PathOf(id)), stores.Uploads.Find(id));
        return upload?.ExpiresAtMs <= stores.NowMs || (upload is { Cid: null } && !hasFile && !File.Exists(PathOf(id))) ? upload : null;
    }

    private UploadFile FileOf(Upload upload) => files.GetOrAdd(upload.Id, id => new UploadFile(stores, PathOf(id), upload.Size));

    /// <summary>Runs work in the session's turn. If the part file does not exist, the session has a CID and its file is stored.</summary>
    private async Task<T> Use<T>(ContentCaller caller, string id, Func<Upload, UploadFile, Task<T>> work, CancellationToken cancellation)
    {
        var file = FileOf(await Require(caller, id, cancellation));
        return await file.InTurn(async () =>
        {
            var upload = await Require(caller, id, cancellation);
            if (upload.Cid is null && !file.Exists) throw ErrorReason.SessionUnknown.Because();
            await file.Check();
            return await work(upload, file);
        });
    }

    /// <summary>The owner may have removed the pin since the session was completed.</summary>
    private async Task<ContentFile> PinAgain(ContentCaller caller, Upload upload, CancellationToken cancellation)
    {
        var cid = upload.Cid!.Value;
        var reason = (await stores.Claims(claims => claims.Find(caller.Owner, cid), cancellation))?.Reason ?? upload.Reason;
        var pin = (await pins.Add(caller, cid, reason, cancellation)).Pin;
        return await stores.Disk.Run(() => stores.Files.Find(pin.Cid), cancellation) ?? new(pin.Cid, pin.Size, MediaType.Unknown);
    }

    /// <summary>Bytes that are taken down must not stay in a session.</summary>
    private async Task<(Upload Upload, ContentFile? Stored)> StoreOrAbort(
        ContentCaller caller, string id, CancellationToken cancellation)
    {
        try
        {
            return await Use(
                caller, id, async (found, file) => (found, file.Exists ? await Store(found, file, cancellation) : null), cancellation);
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.TakenDown || e.Reason == ErrorReason.FileTakenDown)
        {
            await Abort(caller, id, CancellationToken.None);
            throw;
        }
    }

    /// <summary>The pin comes first, so that no gc sees the file without it. The session knows its CID before its part file goes.</summary>
    private async Task<ContentFile> Store(Upload upload, UploadFile file, CancellationToken cancellation)
    {
        if (upload.Concat == Partial)
            throw ErrorReason.UploadIncomplete.Because("a partial upload is no file: join it with a final upload");
        var tree = await file.Use(parts => parts.Tree(), cancellation) ?? throw ErrorReason.UploadIncomplete.Because();
        stores.Takedowns.RequireStorable(upload.Owner, tree.Cid);
        var pin = new Pin(upload.Owner, tree.Cid, tree.Size, upload.Reason);
        await stores.Claims(claims => claims.Add(pin, Quota.Unlimited, Reservation(upload.Id)), cancellation);
        return await file.Use(
            parts => local.Add(tree, parts, sql => UploadTable.Complete(sql, upload, tree.Cid)), CancellationToken.None);
    }

    /// <returns>The bytes freed.</returns>
    private async Task<long> DeleteIfThere(Upload upload)
    {
        try
        {
            return await Delete(upload);
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.SessionUnknown)
        {
            // Another call has deleted the session first.
            return 0;
        }
    }

    /// <summary>The row goes last, because a new session may then take the id.</summary>
    /// <returns>The bytes freed.</returns>
    private Task<long> Delete(Upload upload) => FileOf(upload).InTurn(async () =>
    {
        var current = await stores.Disk.Run(() => stores.Uploads.Find(upload.Id), CancellationToken.None);
        if (current?.ExpiresAtMs != upload.ExpiresAtMs) return 0;
        await stores.Claims(claims => claims.Release(upload.Owner, Reservation(upload.Id)), CancellationToken.None);
        if (current.Cid is null && current.ExpiresAtMs > stores.NowMs) stores.Total.Add(-upload.Size);
        return await stores.Disk.Run(
            () =>
            {
                var freed = Forget(upload.Id);
                stores.Uploads.Delete(upload.Id);
                return freed;
            },
            CancellationToken.None);
    });

    private long SweepOrphans() =>
        PartFile.In(stores.Folder.Uploads).Select(path => Path.GetFileName(path)).Union(files.Keys).Sum(ForgetIfOrphan);

    private long ForgetIfOrphan(string id)
    {
        using var turn = sessions.TryTake(id);
        return turn is not null && stores.Uploads.Find(id) is null ? Forget(id) : 0;
    }

    /// <returns>The bytes freed.</returns>
    private long Forget(string id)
    {
        if (files.TryGetValue(id, out var file)) file.IsEnded = true;
        try
        {
            return PartFile.Delete(PathOf(id));
        }
        finally
        {
            files.TryRemove(id, out _);
        }
    }
}

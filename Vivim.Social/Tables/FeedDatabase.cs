using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Social.Takedowns;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Social.Tables;

/// <summary>
/// A node's file <c>feeds.db</c>, which holds its projections of the chain. Everything in it can be built again.
/// So it is not backed up, and a damaged file is simply replaced. Thread-safe. Every call blocks its thread.
/// </summary>
internal sealed class FeedDatabase : IDisposable
{
    /// <summary>The file's name in the data folder.</summary>
    public const string FileName = "feeds.db";

    public static readonly Schema Schema = new(
        new Migration(1, $"""
            CREATE TABLE IF NOT EXISTS chain (genesis BLOB PRIMARY KEY);
            CREATE TABLE IF NOT EXISTS name (id INTEGER PRIMARY KEY, hash BLOB NOT NULL UNIQUE);
            {Positions.Schema}
            {PostTables.Schema}
            {TextTables.Schema}
            {NotificationTable.Schema}
            """),
        new Migration(2, PeopleTables.Schema),
        new Migration(3, AttributionTables.Schema),
        new Migration(4, TextTables.ResetIndexes),
        new Migration(5, TextTables.DigestSchema),
        new Migration(6, ProfileFileTable.Schema),
        new Migration(7, ThreadTables.Schema + DeletionTable.Schema + PostTables.QuoterIndex),
        new Migration(8, WithdrawnFiles.Schema),
        new Migration(9, ResponseTables.Schema + TagTable.Schema + BlockTable.Schema + NotificationTable.MentionIndex),
        new Migration(10, TextTables.ResetIndexes + TextTables.RetryInvalid));

    private const int Interrupted = 9;
    private const int StepsPerCheck = 20_000;

    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(3);

    private readonly string path;
    private readonly Hash256 genesis;
    private readonly TimeProvider clock;
    private readonly Action<Exception>? onDamage;
    private readonly Lock writing = new();
    private readonly ReaderWriterLockSlim replacing = new();
    private readonly ConcurrentBag<FeedConnection> readers = [];
    private FeedConnection? writer;
    private volatile bool isDamaged;

    /// <summary>Opens the file. It replaces one that is damaged, has other tables, or belongs to another chain.</summary>
    /// <param name="onDamage">Is told why the file has to be replaced.</param>
    /// <exception cref="InvalidDataException">Not even a new file can be written.</exception>
    public FeedDatabase(
        string path, Hash256 genesis, TimeProvider clock, Action<Exception>? onDamage = null, TakedownFilter? takedowns = null)
    {
        (this.path, this.genesis, this.clock, this.onDamage) = (path, genesis, clock, onDamage);
        Takedowns = takedowns ?? new TakedownFilter();
        DataDamage.Tolerate(path);
        try
        {
            Open();
        }
        catch (Exception e) when (e is InvalidDataException or DataDamagedException or SqliteException)
        {
            onDamage?.Invoke(e);
            Replace();
        }
    }

    /// <summary>What all reads leave out.</summary>
    public TakedownFilter Takedowns { get; }

    /// <summary>The views that reads have built.</summary>
    public ViewCache Views { get; } = new();

    /// <summary>Commits all of the work, or none. A power loss may take back the last commits, which the projections then repeat.</summary>
    public T Write<T>(Func<FeedConnection, T> work)
    {
        var hasChangedViews = false;
        lock (writing)
        {
            try
            {
                return Watch(() => Invariant.Present(writer, "the feeds are open").Transact(WorkAndEvict));
            }
            finally
            {
                if (hasChangedViews) Views.EndCommit();
            }
        }

        T WorkAndEvict(FeedConnection feeds)
        {
            var result = work(feeds);
            if (feeds.Changes.IsEmpty) return result;
            Views.BeginCommit(feeds.Changes.Resolve(feeds));
            hasChangedViews = true;
            return result;
        }
    }

    /// <summary>Empties the write-ahead log, which holds copies of erased texts.</summary>
    /// <returns>False if a reader has kept it.</returns>
    public bool Purge()
    {
        lock (writing) return writer?.Query("PRAGMA wal_checkpoint(TRUNCATE)", row => row.GetInt64(0)) is [0];
    }

    /// <summary>Replaces the file with an empty one if a read or a write has found damage.</summary>
    /// <returns>Whether it did.</returns>
    public bool ReplaceIfDamaged()
    {
        lock (writing)
        {
            if (!isDamaged) return false;
            Replace();
            return true;
        }
    }

    /// <summary>Reads beside the writer.</summary>
    /// <exception cref="CallRefusedException">FEED_TOO_COSTLY after 3 s; FEED_BEHIND if the file is damaged.</exception>
    public T Read<T>(Func<FeedConnection, T> work)
    {
        FeedConnection? reader = null;
        replacing.EnterReadLock();
        try
        {
            if (isDamaged) throw ErrorReason.FeedBehind.Because();
            return Watch(() =>
            {
                if (!readers.TryTake(out reader)) reader = new FeedConnection(SqliteDatabase.OpenReader(path), Takedowns) { Views = Views };
                return reader.Transact(connection => InTime(connection, work));
            });
        }
        finally
        {
            if (reader is not null) readers.Add(reader);
            replacing.ExitReadLock();
        }
    }

    public void Dispose()
    {
        Close();
        replacing.Dispose();
    }

    private T InTime<T>(FeedConnection reader, Func<FeedConnection, T> work)
    {
        var (begun, handle) = (clock.GetTimestamp(), reader.Connection.Handle);
        SQLitePCL.raw.sqlite3_progress_handler(handle, StepsPerCheck, _ => clock.GetElapsedTime(begun) > ReadLimit ? 1 : 0, null);
        try
        {
            return work(reader);
        }
        catch (SqliteException e) when (e.SqliteErrorCode == Interrupted)
        {
            throw ErrorReason.FeedTooCostly.Because();
        }
        finally
        {
            SQLitePCL.raw.sqlite3_progress_handler(handle, 0, null, null);
        }
    }

    private T Watch<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception e) when (e is MalformedException || DataDamage.Of(e) is not null)
        {
            onDamage?.Invoke(e);
            isDamaged = true;
            throw ErrorReason.FeedBehind.Because($"{FileName} is damaged, so this node builds its feeds again: try again shortly");
        }
    }

    private void Open()
    {
        writer = new FeedConnection(SqliteDatabase.OpenWriter(path, Schema), Takedowns);
        writer.Connection.Execute("PRAGMA synchronous = NORMAL; PRAGMA secure_delete = ON;");
        writer.Execute("INSERT OR IGNORE INTO chain (genesis) VALUES ($0)", genesis.ToArray());
        if (writer.Query("SELECT 1 FROM chain", static _ => true).Count > 1) throw new InvalidDataException($"{path} is another chain's");
        TextTables.FillDigests(writer);
        writer.Transact(ProfileFileTable.Backfill);
        writer.Transact(PostTables.BackfillEdits);
        writer.Transact(ResponseTables.Backfill);
    }

    private void Replace()
    {
        replacing.EnterWriteLock();
        try
        {
            Close();
            Views.BeginCommit(stale: null);
            Views.EndCommit();
            SqliteDatabase.Delete(path);
            Open();
            isDamaged = false;
        }
        finally
        {
            replacing.ExitWriteLock();
        }
    }

    private void Close()
    {
        while (readers.TryTake(out var reader)) reader.Dispose();
        writer?.Dispose();
        writer = null;
    }
}

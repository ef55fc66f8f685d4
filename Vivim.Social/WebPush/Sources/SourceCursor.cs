using Vivim.Actors.Stores;

namespace Vivim.Social.WebPush.Sources;

/// <summary>How far a source of alerts has been read.</summary>
/// <param name="HasAlerted">Whether reading this stretch again would repeat a push.</param>
internal sealed record SourceProgress(string Cursor, bool HasAlerted);

/// <summary>The cluster's position in a source of alerts, from which the next leader goes on.</summary>
internal sealed class SourceCursor(string source, TableStore store, TimeProvider clock)
{
    public const string Schema = "CREATE TABLE IF NOT EXISTS push_cursor (source TEXT PRIMARY KEY, position TEXT NOT NULL);";

    /// <summary>A position that has led to no push is stored this rarely, so that an idle node writes little.</summary>
    private static readonly TimeSpan SaveInterval = TimeSpan.FromMinutes(10);

    private string? position;
    private long savedAt;

    /// <summary>Reads the next stretch.</summary>
    /// <param name="advance">Gets null at first, and then begins at the present.</param>
    public async Task Move(Func<string?, CancellationToken, Task<SourceProgress>> advance, CancellationToken cancellation)
    {
        var from = position ?? await store.Read(
            sql => sql.Query("SELECT position FROM push_cursor WHERE source = @p0", row => row.GetString(0), source)
                .SingleOrDefault(),
            cancellation);
        var progress = await advance(from, cancellation);
        position = progress.Cursor;
        if (position == from) return;
        if (from is not null && !progress.HasAlerted && clock.GetElapsedTime(savedAt) < SaveInterval) return;
        await store.Write(
            sql => sql.Execute(
                "INSERT INTO push_cursor (source, position) VALUES (@p0, @p1) ON CONFLICT (source) DO UPDATE SET position = @p1",
                source,
                progress.Cursor),
            cancellation);
        savedAt = clock.GetTimestamp();
    }

    /// <summary>Forgets the position, since another node moves it now.</summary>
    public Task Release()
    {
        position = null;
        return Task.CompletedTask;
    }
}

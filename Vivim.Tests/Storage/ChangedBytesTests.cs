using System.Globalization;
using Vivim.Client;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Storage;

/// <summary>
/// Changes random bytes and bits of a real data folder, one at a time. The node must either read the same data or name the damaged file.
/// <c>VIVIM_CHANGED_BYTES</c> sets the number of changes, and <c>VIVIM_SEED</c> chooses them.
/// </summary>
[SoakTest(SoakPart.Crashes)]
public sealed class ChangedBytesTests(FilledDataFolder folder, ITestOutputHelper output) : IClassFixture<FilledDataFolder>
{
    [Fact]
    public void A_changed_byte_anywhere_in_the_data_folder_is_harmless_or_is_found_and_named()
    {
        var (whole, refusal) = Read();
        Assert.Null(refusal);
        Assert.Equal(whole, Read().Read);

        var random = new Random(Setting("VIVIM_SEED", 1));
        var all = Directory.GetFiles(folder.Data, "*", SearchOption.AllDirectories);
        var files = all.Where(file => new FileInfo(file).Length > 0).Order(StringComparer.Ordinal).ToList();
        var results = new Dictionary<string, (int Harmless, int Found)>(StringComparer.Ordinal);
        for (var i = 0; i < Setting("VIVIM_CHANGED_BYTES", 1_000); i++)
        {
            var file = Path.GetRelativePath(folder.Data, files[random.Next(files.Count)]);
            var offset = random.NextInt64(new FileInfo(Path.Combine(folder.Data, file)).Length);
            var change = (byte)(random.Next(2) == 0 ? 1 << random.Next(8) : random.Next(1, 256));
            var (read, sentence) = Read(copy => Change(Path.Combine(copy, file), offset, change));
            var what = string.Create(CultureInfo.InvariantCulture, $"{file}, byte {offset} changed by {change:x2}");
            if (sentence is null) Assert.True(read == whole, $"{what}: something else is served");
            else Assert.True(Names(sentence, file), $"{what}: '{sentence}' does not name it");
            var (harmless, found) = results.GetValueOrDefault(file);
            results[file] = sentence is null ? (harmless + 1, found) : (harmless, found + 1);
        }

        foreach (var (file, (harmless, found)) in results.OrderBy(result => result.Key, StringComparer.Ordinal))
            output.WriteLine($"{file}: {found} found and named, {harmless} harmless");
    }

    /// <summary>As a trigger would have written it: its page has the right checksum.</summary>
    [Fact]
    public async Task A_changed_event_is_refused_to_callers_with_the_name_of_the_file()
    {
        using var copy = folder.Copy();
        using (var database = SqliteDatabase.OpenWriter(Path.Combine(copy.Data, "chain.db")))
        using (var change = database.CreateCommand())
        {
            change.CommandText =
                "UPDATE blocks SET events = zeroblob(length(events)) "
                + "WHERE height = (SELECT min(height) FROM blocks WHERE length(events) > 0)";
            Assert.Equal(1, change.ExecuteNonQuery());
        }

        await using var node = await NodeProcess.StartAsync(copy);
        var refused = await Assert.ThrowsAsync<VivimException>(async () =>
        {
            await foreach (var _ in node.Client.EventsAsync()) continue;
        });
        Assert.Equal("DATA_DAMAGED", refused.Reason);
        Assert.Contains("chain.db is damaged: the events of height ", refused.Message, StringComparison.Ordinal);

        using var http = new HttpClient();
        var metrics = new Uri(node.Http, "metrics");
        await Eventually.Async(async () =>
            (await http.GetStringAsync(metrics)).Contains("vivim_data_damaged_files{} 1", StringComparison.Ordinal));
        Assert.True(await node.IsReadyAsync());
        await Eventually.Async(() =>
            Task.FromResult(node.Output.Any(line => line.Contains("chain.db is damaged", StringComparison.Ordinal))));
    }

    private static int Setting(string name, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var set) ? set : otherwise;

    private static bool Names(string sentence, string file) =>
        sentence.Contains(
            file.StartsWith("snapshots", StringComparison.Ordinal) ? "snapshots" : Path.GetFileName(file), StringComparison.Ordinal);

    private static void Change(string file, long offset, byte change)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.ReadWrite);
        stream.Position = offset;
        var old = stream.ReadByte();
        stream.Position = offset;
        stream.WriteByte((byte)(old ^ change));
    }

    private (string? Read, string? Refusal) Read(Action<string>? spoil = null)
    {
        using var copy = folder.Copy();
        spoil?.Invoke(copy.Data);
        return DataFolderReading.Of(copy.Data);
    }
}

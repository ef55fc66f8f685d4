using System.IO.Compression;
using Vivim.Cli.Commands.Syncing;
using Vivim.Cli.Output;
using Vivim.Protocol.Content;

namespace Vivim.Tests.Cli.Commands.Syncing;

/// <summary>Where an export is written, and where an import finds it.</summary>
public sealed class ExportFolderTests : IDisposable
{
    private static readonly byte[] Picture = [.. "a picture"u8];
    private static readonly Cid PictureCid = Cid.Of(CidCodec.Raw, Picture);

    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("vivim-account/")]
    [InlineData("Downloads\\my account\\")]
    public void An_export_is_found_in_a_zip_file_as_other_programs_pack_it(string root)
    {
        var damaged = Cid.Of(CidCodec.Raw, "another"u8);
        using (var zip = ZipFile.Open(folder.PathOf("export.zip"), ZipArchiveMode.Create))
        {
            foreach (var name in new[] { "account.json", $"files/{PictureCid}", $"files/{damaged}", "__MACOSX/._account.json" })
            {
                using var entry = zip.CreateEntry(root + name).Open();
                entry.Write(Picture);
            }
        }

        using var source = new ExportSource(folder.PathOf("export.zip"));
        using var intact = source.TryOpen(PictureCid);

        Assert.Equal(Picture.Length, intact?.Length);
        Assert.Null(source.TryOpen(damaged));
        Assert.Equal(Picture, source.Read("account.json", Picture.Length));
        Assert.Throws<IOException>(() => source.Read("account.json", Picture.Length - 1));
        Assert.Throws<FileNotFoundException>(() => source.Read("logs.bin", Picture.Length));
    }

    [Fact]
    public void A_folder_must_hold_exactly_one_export()
    {
        Directory.CreateDirectory(folder.PathOf($"all/first/files/{PictureCid}"));
        AssertInvalid("all", "has no account.json");
        File.WriteAllBytes(folder.PathOf("all/first/account.json"), Picture);
        using (var source = new ExportSource(folder.PathOf("all")))
        {
            Assert.Equal(Picture, source.Read("account.json", Picture.Length));
            Assert.Null(source.TryOpen(PictureCid));
        }

        Directory.CreateDirectory(folder.PathOf("all/second"));
        File.WriteAllBytes(folder.PathOf("all/second/history.bin"), Picture);
        AssertInvalid("all", "several exports");
        AssertInvalid("all/first/account.json", "nor a whole zip file");

        void AssertInvalid(string path, string words)
        {
            var refusal = Assert.Throws<CommandFailedException>(() => new ExportSource(folder.PathOf(path)));
            Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_repeat_keeps_the_files_of_an_interrupted_export_and_none_of_its_readable_messages()
    {
        var export = new AccountFolder(new DirectoryInfo(folder.PathOf("export")));
        export.Begin();
        export.Write($"files/{PictureCid}", file => file.Write(Picture));
        export.Write("messages/chat.html", file => file.Write(Picture));
        export.Write("messages.json", file => file.Write(Picture));

        export.Begin();
        export.Complete(new AccountManifest(AccountManifest.CurrentFormat, "", "", [], [], [], ""), logs: [], history: []);

        Assert.Equal(
            ["account.json", $"{PictureCid}", "history.bin", "logs.bin"],
            Directory.GetFiles(folder.PathOf("export"), "*", SearchOption.AllDirectories).Select(Path.GetFileName).Order());
        Assert.Throws<CommandFailedException>(new AccountFolder(new DirectoryInfo(folder.PathOf("export"))).Begin);
    }
}

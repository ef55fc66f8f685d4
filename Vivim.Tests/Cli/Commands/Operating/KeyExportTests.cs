using System.Runtime.Versioning;
using System.Text;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol.Encoding;
using Vivim.Storage.Backups;
using Vivim.Storage.Networks;
using Vivim.Tests.Storage;

namespace Vivim.Tests.Cli.Commands.Operating;

/// <summary>Exports and restores of a node's keys, on real files.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class KeyExportTests : IDisposable
{
    private const string Phrase = "caf\u00e9 by the old mill";

    private static readonly string[] Keys = ["keys/validator.key", "keys/operator.key", "keys/master.key", "tls/authority.key"];
    private static readonly string[] Marks = ["peers", "CEREMONY", "keys/validator-2.retired"];

    private readonly BackedUpChain chain = new(1);

    public KeyExportTests()
    {
        foreach (var name in Keys) CreateKey($"old/{name}");
        foreach (var name in Marks.Concat(["signer.db", "keys/signer.db"])) File.WriteAllText(At($"old/{name}"), name);
        File.Copy(At("genesis"), At("old/genesis"));
        chain.Commit(1);
    }

    public void Dispose() => chain.Dispose();

    [Fact]
    public async Task A_backup_and_the_key_file_fill_an_empty_volume_without_signer_rows()
    {
        await RunAsync("export-keys @file --data @old", typed: $"{Phrase}\n{Phrase}\n");
        Directory.CreateDirectory(At("new/lost+found"));
        chain.Validators.Add("did:key:later");

        var said = await RunAsync("restore BACKUP --to @new --keys @file", typed: "cafe\u0301 by the old mill\r\n");

        Assert.All(Keys.Concat(Marks), name => AssertSame($"old/{name}", $"new/{name}"));
        Assert.All(Keys, name => Assert.Equal(KeyStore.OwnerOnly, File.GetUnixFileMode(At($"new/{name}"))));
        Assert.Equal(KeyStore.OwnerOnly | UnixFileMode.UserExecute, File.GetUnixFileMode(At("new/keys")));
        Assert.Empty(Directory.GetFiles(At("new"), "signer*", SearchOption.AllDirectories));
        Assert.True(File.Exists(At("new/chain.db")));
        Assert.Contains("ran the validator did:key:later", said, StringComparison.Ordinal);
        Assert.EndsWith($"node init --recover-validator --data {At("new")}\n", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_clusters_keys_return_to_the_shared_folder_with_the_nodes_peer_key()
    {
        CreateKey("node/keys/peer.key");
        new KeyPlaces("node2", At("old"), new Dictionary<string, string> { ["database.password"] = "/etc/pw" }).Write(At("node"));

        var said = await RunAsync("export-keys @file --data @node");
        await RunAsync("restore BACKUP --to @new --keys @file", failure: "--network FOLDER");
        await RunAsync("restore BACKUP --to @new --keys @file --network @shared");

        Assert.Contains("takes database.password from /etc/pw", said, StringComparison.Ordinal);
        Assert.All(Keys.Append("genesis"), name => AssertSame($"old/{name}", $"shared/{name}"));
        AssertSame("node/keys/peer.key", "shared/keys/peer-node2.key");
        Assert.False(Directory.Exists(At("new/keys")));
    }

    [Fact]
    public async Task A_lost_key_returns_and_a_newer_one_stays()
    {
        await RunAsync("export-keys @file --network @old");
        File.Move(At("old/keys/validator.key"), At("lost"));
        File.WriteAllText(At("old/keys/operator.key"), "newer");
        CreateKey("other/keys/validator.key");

        var said = await RunAsync("restore-keys @file --to @old");
        await RunAsync("restore-keys @file --to @other", failure: "validator.key differs");

        AssertSame("lost", "old/keys/validator.key");
        Assert.Equal("newer", File.ReadAllText(At("old/keys/operator.key")));
        Assert.Contains("operator.key differs", said, StringComparison.Ordinal);
        Assert.Single(Directory.GetFiles(At("other"), "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_wrong_passphrase_or_chain_writes_nothing()
    {
        File.WriteAllBytes(At("old/genesis"), (chain.Chain.Genesis with { ChainId = "another" }).ToJson());
        await RunAsync("export-keys @file --data @old", typed: "short\n", failure: "needs at least 12");
        await RunAsync("export-keys @file --data @old", typed: $"{Phrase}\n{Phrase}s\n", failure: "differ");
        await RunAsync("export-keys @file --data @old");

        await RunAsync("restore BACKUP --to @new --keys @file", typed: "a guess\n", failure: "not the passphrase");
        await RunAsync("restore BACKUP --to @new --keys @file", failure: "keys of the chain another");

        Assert.Empty(Directory.GetFileSystemEntries(At(""), "new*"));
    }

    [Fact]
    public async Task A_cut_or_changed_file_is_called_damaged()
    {
        await RunAsync("export-keys @file --data @old");
        var good = File.ReadAllText(At("file")).TrimEnd();

        for (var at = 0; at < good.Length; at += 37)
        {
            foreach (var bad in new[] { good[..at], good.Remove(at, 1).Insert(at, good[at] < 'a' ? "z" : "A") })
            {
                File.WriteAllText(At("bad"), bad);
                var refused = Assert.Throws<BackupException>(() => SealedKeys.Read(At("bad")));
                Assert.Equal(BackupProblem.KeyFileDamaged, refused.Problem);
            }
        }
    }

    [Theory]
    [InlineData("signer.db")]
    [InlineData("../key")]
    [InlineData("keys/../signer.db")]
    [InlineData("/key")]
    public void An_archive_names_no_file_outside_the_keys(string name)
    {
        var bytes = new CanonicalWriter().U8(0).U32(0).U32(1).Text(name).Bytes([1]).ToArray();

        var refused = Assert.Throws<InvalidDataException>(() => KeyArchive.FromBytes(bytes));

        Assert.Contains("does not belong", refused.Message, StringComparison.Ordinal);
    }

    private string At(string name) => chain.PathOf(name);

    private void AssertSame(string expected, string actual) =>
        Assert.Equal(File.ReadAllBytes(At(expected)), File.ReadAllBytes(At(actual)));

    private void CreateKey(string name)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(name))!);
        OperatorFolder.ReadOrCreateKey(At(name)).Dispose();
    }

    /// <summary>Runs a backup command, in which @ marks a path, and returns its standard error.</summary>
    private async Task<string> RunAsync(string command, string? typed = null, string? failure = null)
    {
        using var error = new StringWriter();
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(typed ?? Phrase));
        var words = (typed is null ? $"{command} --passphrase-file -" : command).Split(' ')
            .Select(word => word == "BACKUP" ? chain.Backup().Path : word[0] == '@' ? At(word[1..]) : word);
        var vivim = new VivimCommand(new KeyStore(At("cli")), TextWriter.Null, error)
        {
            Input = new UserInput(() => input, isInteractive: typed is not null),
        };

        var code = await vivim.RunAsync(["backup", .. words]);

        Assert.True(code == (failure is null ? ExitCodes.Success : ExitCodes.Failure), error.ToString());
        if (failure is not null) Assert.Contains(failure, error.ToString(), StringComparison.Ordinal);
        return error.ToString();
    }
}

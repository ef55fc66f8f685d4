using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Input;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Tokens;

namespace Vivim.Tests.Protocol;

/// <summary>Texts as people save, paste and type them.</summary>
public sealed class InputTests
{
    [Theory]
    [InlineData("utf-8", false)]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16BE", true)]
    [InlineData("utf-32", true)]
    [InlineData("utf-32BE", true)]
    public void Every_unicode_encoding_is_read_whole_and_as_a_stream(string name, bool hasMark)
    {
        var encoding = Encoding.GetEncoding(name);
        var text = string.Concat(Enumerable.Repeat("Zoë 東京 🌍.\n", 5_000));
        byte[] bytes = [.. hasMark ? encoding.GetPreamble() : [], .. encoding.GetBytes(text)];
        using var reader = StrictText.Open(new MemoryStream(bytes));

        Assert.Equal(text, StrictText.Decode(bytes));
        Assert.Equal(text, reader.ReadToEnd());
    }

    [Theory]
    [InlineData("one\ntwo\nMüller", 3)]
    [InlineData("cut\n\u00e6\u009d", 2)]
    [InlineData("\u00ef\u00bb\u00bfbehind a mark\nMüller", 2)]
    public void Bytes_that_are_no_text_are_refused_with_their_line(string latin1, int line) => Assert.StartsWith(
        $"line {line} has bytes that are not UTF-8",
        Assert.Throws<InvalidDataException>(() => StrictText.Decode(Encoding.Latin1.GetBytes(latin1))).Message);

    [Fact]
    public void Utf16_without_a_mark_is_refused_by_name() => Assert.Contains(
        "UTF-16 without a byte order mark",
        Assert.Throws<InvalidDataException>(() => StrictText.Decode(Encoding.Unicode.GetBytes("a b"))).Message);

    [Theory]
    [InlineData(" 8080 \r", "8080")]
    [InlineData("it's \"quoted\"", "it's \"quoted\"")]
    [InlineData("\"", "\"")]
    public void A_variable_is_trimmed(string value, string expected) =>
        Assert.Equal(expected, EnvironmentText.Clean("VIVIM_X", value));

    [Theory]
    [InlineData("\"secret\"", "quotes")]
    [InlineData(" 'secret' ", "quotes")]
    [InlineData("“secret”", "quotes")]
    [InlineData("secret\nmore", "U+000A")]
    [InlineData("secret\u001b[D", "U+001B")]
    public void A_variable_with_quotes_or_a_control_character_is_refused_by_its_name_alone(string value, string cause)
    {
        var message = Assert.Throws<FormatException>(() => EnvironmentText.Clean("VIVIM_X", value)).Message;

        Assert.Contains("VIVIM_X", message, StringComparison.Ordinal);
        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_is_listed_without_what_desktops_leave_there()
    {
        using var folder = new TemporaryFolder();
        string[] names = ["chain.db", "._chain.db", "Thumbs.db", ".DS_Store", "chain.db:Zone.Identifier", ".hidden"];
        foreach (var name in names) File.WriteAllText(folder.PathOf(name), "");

        var listed = FolderEntries.List(folder.PathOf("")).Select(Path.GetFileName);

        Assert.Equal([".hidden", "chain.db"], listed.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("missing/code", "there is no folder")]
    [InlineData("/proc/code", "cannot be written")]
    public void A_file_that_cannot_be_created_is_named_as_given(string name, string cause)
    {
        using var folder = new TemporaryFolder();
        var path = folder.PathOf(name);

        var failure = Assert.ThrowsAny<Exception>(() => DurableFile.Create(path, [1], UnixFileMode.UserRead));

        Assert.Contains(path, failure.Message, StringComparison.Ordinal);
        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(".code.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_genesis_survives_an_editor()
    {
        var saved = Encoding.UTF8.GetString(Examples.Genesis.ToJson()).ReplaceLineEndings("\r\n");

        Assert.All([Encoding.UTF8, Encoding.Unicode], encoding =>
            Assert.Equal(
                Examples.Genesis.Hash, GenesisFile.FromJson([.. encoding.Preamble, .. encoding.GetBytes(saved)]).Hash));
    }

    [Theory]
    [InlineData("“{0}”.", "–")]
    [InlineData("\ufeff`{0}`\r\n", "\u2011\u200b")]
    [InlineData("\u202a{0}\u202c", "\u00ad\r\n")]
    [InlineData("{0}", "\u00a0−\u00a0")]
    [InlineData("({0})", "－")]
    public void A_code_survives_an_editor(string frame, string hyphen)
    {
        var recovery = RecoveryCode.Of(new byte[RecoveryCode.SecretSize], _ => Examples.Bob.Did).ToText();
        var admission = AdmissionCode.Of(Examples.Bob.KeyDid);

        Assert.Equal(recovery, RecoveryCode.Parse(Paste(recovery)).ToText());
        Assert.Equal(admission, AdmissionCode.Normalize(Paste(admission)));

        string Paste(string code) => frame.Replace("{0}", code.Replace("-", hyphen).Replace('0', '０'));
    }

    [Fact]
    public void A_fault_in_the_peers_names_its_line() => Assert.StartsWith(
        "line 3: ", Assert.Throws<FormatException>(
            () => PeerFile.Parse("# ours\r\n\r\n/ip4/192.0.2.1/tcp/1 # old\r\n")).Message);

    [Theory]
    [InlineData("90s", 90_000.0)]
    [InlineData("1.5 hours", 5_400_000.0)]
    [InlineData("250 millis", 250.0)]
    [InlineData("500us", 0.5)]
    [InlineData("2 d", 172_800_000.0)]
    [InlineData("0", 0.0)]
    [InlineData("30", null)]
    [InlineData("1,5 s", null)]
    [InlineData("9999999999999999 days", null)]
    public void A_duration_needs_a_unit(string text, double? milliseconds) =>
        Assert.Equal(milliseconds, Quantity.ParseDuration(text)?.TotalMilliseconds);

    [Theory]
    [InlineData("4096", 4_096L)]
    [InlineData("10 bytes", 10L)]
    [InlineData("2kB", 2_000L)]
    [InlineData("512M", 536_870_912L)]
    [InlineData("1.5 GiB", 1_610_612_736L)]
    [InlineData("3 gigabytes", 3_000_000_000L)]
    [InlineData("1.5", null)]
    [InlineData("1 Mbs", null)]
    [InlineData("9999999999999999 TiB", null)]
    public void A_size_has_the_units_of_HOCON(string text, long? bytes) => Assert.Equal(bytes, Quantity.ParseBytes(text));

    [Theory]
    [InlineData("\tx = 1")]
    [InlineData("שלום\u200f!")]
    [InlineData("ខ្មែរ\u200bភាសា")]
    [InlineData("Silben\u00adtrennung Auf\u200clage")]
    [InlineData("葛\U000E0100 #️⃣ 🏴\U000E0067\U000E0062\U000E0073\U000E0063\U000E0074\U000E007F")]
    public void Prose_keeps_what_ordinary_writing_has(string text) => Assert.Equal(text, PrintableText.OfProse(text));

    [Fact]
    public void Prose_still_shows_what_a_terminal_obeys_or_hides() => Assert.Equal(
        @"\u{1B}[2J\u{D}\u{202E}🏴\u{E0041}\u{2028}", PrintableText.OfProse("\e[2J\r\u202e🏴\U000E0041\u2028"));
}

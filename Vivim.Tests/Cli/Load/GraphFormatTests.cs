using System.IO.Compression;
using System.Text;
using Vivim.Cli.Load;

namespace Vivim.Tests.Cli.Load;

/// <summary>Edge lists in the layouts that other programs export.</summary>
public sealed class GraphFormatTests
{
    private const string Triangle = "a>b b>c c>a";

    [Theory]
    [InlineData("a, b\nb , c\nc,a")]
    [InlineData("a b\rb c\rc a\r")]
    [InlineData("a|b\nb|c\nc|a\n")]
    [InlineData("Source\tTarget\na\tb\nb\tc\nc\ta\n")]
    [InlineData("sep=;\r\nFollower;Followed\r\n\"a\";\"b\"\r\nb;c\r\nc;a\r\n;\r\n")]
    [InlineData("My friends,\n,\nFrom,To\na,b\nb,c\nFrom,To\nc,a\n")]
    [InlineData("Id,Label,Target,Source\n0,\"x, \"\"y\"\"\nz\",b,a\n1,,c,b\n2,,a,c\n")]
    [InlineData(",source,target,weight\n0,a,b,1.5\n1,b,c,\n2,c,a,3\n")]
    [InlineData("user_id,follower_id\nb,a\nc,b\na,c\n")]
    [InlineData("who;whom;Gewicht\na;b;1,5\nb;c;2\nc;a;-1\n")]
    [InlineData("a,b,1\nb,c,\nc,a,3\n")]
    [InlineData("\"from\" \"to\"\n\"1\" \"a\" \"b\"\n\"2\" \"b\" \"c\"\n\"3\" \"c\" \"a\"\n")]
    [InlineData("a b {}\nb c {'weight': 1, 'color': 'dark red'}\nc a # last\n")]
    [InlineData("a,b,{'weight': 1, 'x': 2}\nb,c,{}\nc,a,{}\n")]
    [InlineData("% asym positive\n% 3 3 3\na b\t1 1289241911\nb c\t1 1289241912\nc a\t1 1289241913\n")]
    [InlineData("#write.py\n# GMT Mon Jan  5 10:00:00 2026\n# \na b\nb c\nc a\nd\n")]
    [InlineData("<?xml version='1.0'?>\n<graphml><graph edgedefault='directed'><edge source='a' target='b'/>"
        + "<edge source='b' target='c'/><edge source='c' target='a'/></graph></graphml>")]
    [InlineData("Column1,Column2\na,b\nb,c\nc,a\n")]
    [InlineData("Person A\tPerson B\na\tb\nb\tc\nc\ta\n")]
    [InlineData("0,1\na,b\nb,c\nc,a\n")]
    [InlineData("from_date,to_date,source,target\n1,2,a,b\n1,2,b,c\n1,2,c,a\n")]
    [InlineData("Source Name,Source Id,Target Id,Target Name\nA,a,b,B\nB,b,c,C\nC,c,a,A\n")]
    [InlineData("SOURCE_FORUM\tTARGET_FORUM\tPOST\na\tb\tx\nb\tc\ty\nc\ta\tz\n")]
    public void Each_layout_gives_the_same_triangle(string text) => Assert.Equal(Triangle, ListEdges(Read(text)));

    [Theory]
    [InlineData("Ann Lee\tBob\nBob\tCy Ray\n", "Ann Lee>Bob Bob>Cy Ray")]
    [InlineData("Lee, Ann;Ray, Bob\n", "Lee, Ann>Ray, Bob")]
    [InlineData("id_1,id_2\n0,1\n1,2\n", "0>1 1>2")]
    [InlineData("source target\nsource a\n", "source>a source>target")]
    [InlineData("Zo\u00eb bob\nbob Zoe\u0308\n", "Zo\u00eb>bob bob>Zo\u00eb")]
    public void A_name_stays_whole(string text, string edges) => Assert.Equal(edges, ListEdges(Read(text)));

    [Theory]
    [InlineData("ann bob\ncat dan\nfrom to\neve fay\n")]
    [InlineData("from_paris to_ny\nann bob\nbob cat\n")]
    [InlineData("ego user1\nuser2 user3\nuser3 user4\n")]
    [InlineData("user1 user2\nuser3 user4\nuser4 user5\nuser5 user3\n")]
    [InlineData("alice bob\n3f2a 9bc1\n9bc1 0xab\n")]
    [InlineData("ann bob\n%cat ann\nbob cat\n")]
    public void Every_line_of_a_plain_list_is_an_edge_whatever_the_names(string text) =>
        Assert.All([text, text.Replace(' ', '\t')], list => Assert.Equal(text.Count('\n'), Read(list).Graph.EdgeCount));

    [Theory]
    [InlineData("user,follower_count,friend\nann,10,bob\n", "line 1 is a header with unknown titles")]
    [InlineData("Id,Label\n1,Ann\n2,Bob\n", "line 1 begins a table of people")]
    [InlineData("1 -> 2\n2 -> 3\n", "line 1 has '->' between its names")]
    [InlineData("a,b # first\n", "line 1 has a '#'")]
    [InlineData("Smith,J Doe,K\n", "line 1 can be split at commas or at spaces")]
    [InlineData("a b\nb c\nc, a\n", "line 3 has a comma")]
    [InlineData("a;b;c\nb;c;a\n", "line 1 has 'c' after two names")]
    [InlineData("1 2\n2 3\n3 1 2\n", "line 3 has 3 columns between spaces, but line 1 has 2")]
    [InlineData("Source,Target\nLee, Ann,Bob\nBob,Cy\n", "line 2 has 3 columns between commas")]
    [InlineData("Wer;Wem\na;b\nb;c\nc;a\n", "line 1 may be a header")]
    [InlineData("a,b\nSource,Target\nb,a\n", "line 2 looks like a header")]
    [InlineData("a,b\n\"c,d\ne,f\n", "line 2 has a quote")]
    [InlineData("a,b\ne\"e,\"f\ng,h\n", "line 2 has a quote")]
    [InlineData("a,b\n#N/A,b\n", "line 2 begins with '#'")]
    [InlineData("a,1.23457E+17\n", "line 1 has '1.23457E+17'")]
    [InlineData("(0, 0) (1, 0) {}\n(0, 1) (1, 1) {}\n", "line 1 has commas within brackets")]
    [InlineData("% bip unweighted\n1 1\n", "line 1 says that it is bipartite")]
    [InlineData("*Vertices 2\n1 a\n", "it is in the format Pajek")]
    [InlineData("PK\u0003\u0004..", "it is a workbook")]
    [InlineData("<?xml version='1.0'?><gexf><graph><edge source='a' target='b'/>", "its XML is damaged")]
    public void An_ambiguous_or_broken_file_is_refused_with_line_and_cause(string text, string start) =>
        Assert.StartsWith(start, Assert.Throws<InvalidDataException>(() => Read(text)).Message);

    [Fact]
    public void Options_settle_what_a_file_leaves_open()
    {
        Assert.Equal("Smith,J>Doe,K", ListEdges(Read("Smith,J Doe,K\n", new() { Separator = ' ' })));
        Assert.Equal("Lee；Ann>Doe,K", ListEdges(Read("\"Lee；Ann\"；Doe,K\n", new() { Separator = '；' })));
        Assert.Equal(Triangle, ListEdges(Read("Wer;Wem\na;b\nb;c\nc;a\n", new() { HasHeader = true })));
        Assert.Equal("From>To", ListEdges(Read("From,To\n", new() { HasHeader = false })));
        Assert.Equal("a>b", ListEdges(Read("likes,b,a\n", new() { Columns = ("3", "2") })));
        Assert.Equal("a>b", ListEdges(Read("Wem,Wer\nb,a\n", new() { Columns = ("wer", "wem") })));
        Assert.Equal("a>b b>a", ListEdges(Read("% sym\na b\nb a\n", new() { IsMutual = true })));
    }

    [Theory]
    [InlineData("# FromNodeId\tToNodeId\n1\t2\n2\t2\n", "left out: 1, first on line 3")]
    [InlineData("Source,Target,Type\n1,0,Undirected\n", "--mutual")]
    [InlineData("id1,id2\n1,2\n", "counts as a header")]
    [InlineData("0,5,6\n1,6,7\n2,7,5\n", "--columns 2,3")]
    [InlineData("Bob cy\ncy bob\n", "'bob' and 'Bob'")]
    [InlineData("1,2\n2.0,1\n", "'2' and '2.0'")]
    [InlineData("a b\na b\n", "rejected: 1")]
    public void What_is_left_out_or_assumed_is_noted(string text, string note) =>
        Assert.Contains(note, Assert.Single(Read(text).Notes));

    [Fact]
    public void A_legacy_encoding_must_be_named()
    {
        var bytes = Encoding.Latin1.GetBytes("# für alle\nMüller\tkim\nMöller\tlee\n");

        Assert.Contains("0xFC: save it as UTF-8, or name its encoding", Assert.Throws<InvalidDataException>(() => Read(bytes)).Message);
        Assert.Equal("Möller>lee Müller>kim", ListEdges(Read(bytes, new() { Encoding = Encoding.Latin1 })));
        Assert.All([Encoding.UTF8, Encoding.ASCII], wrong =>
            Assert.Contains("0xFC", Assert.Throws<InvalidDataException>(() => Read(bytes, new() { Encoding = wrong })).Message));
    }

    [Fact]
    public void Names_that_differ_only_in_their_inner_spaces_are_noted() =>
        Assert.Contains("differ only", Assert.Single(Read("from,to\nUna Reed,Kai Holt\nKai  Holt,Una Reed\n").Notes));

    [Fact]
    public void A_gzipped_file_is_read_to_its_end_and_refused_if_cut_short()
    {
        using var zipped = new MemoryStream();
        using (var text = new StreamWriter(new GZipStream(zipped, CompressionLevel.Fastest), Encoding.Unicode))
        {
            for (var i = 0; i < 20_000; i++) text.Write($"{i}\t{i + 1}\r\n");
        }

        Assert.Equal(20_000, Read(zipped.ToArray()).Graph.EdgeCount);
        Assert.Contains("cut short", Assert.Throws<InvalidDataException>(() => Read(zipped.ToArray()[..^100])).Message);
    }

    [Fact]
    public void Any_text_gives_a_graph_or_a_message()
    {
        string[] pieces =
            ["a", "b", "1", " ", "\t", ",", ";", "\"", "\n", "\n", "\r", "#", "{", "Source", "Target", "sep=", "é"];
        var random = new Random(1);
        for (var i = 0; i < 600; i++)
        {
            var text = string.Concat(random.GetItems(pieces, random.Next(20)));
            Assert.True(Record.Exception(() => Read(text)) is null or InvalidDataException, text);
        }
    }

    private static ParsedGraph Read(string text, GraphFileOptions? options = null) =>
        Read(Encoding.UTF8.GetBytes(text), options);

    private static ParsedGraph Read(byte[] bytes, GraphFileOptions? options = null) =>
        GraphFile.Read(new MemoryStream(bytes), options ?? new());

    private static string ListEdges(ParsedGraph parsed) => string.Join(' ', parsed.Graph.Follows
        .SelectMany((followees, person) => followees.Select(followee => $"{parsed.Graph.People[person]}>{parsed.Graph.People[followee]}"))
        .Order(StringComparer.Ordinal));
}

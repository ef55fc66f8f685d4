using Akka.Actor;
using Vivim.Actors.Serialization;
using Vivim.Actors.Sharding;
using Vivim.Protocol.Encoding;

namespace Vivim.Tests.SamplePart;

/// <summary>Raises a tally; the entity journals the message, and answers with the total.</summary>
internal sealed record RaiseTally(string Name, long Step);

/// <summary>One person's tally.</summary>
internal sealed class TallyActor : JournaledActor
{
    private long total;

    public TallyActor(string name)
        : base($"tally-{name}", TallyPart.Name)
    {
        Recover<RaiseTally>(raised => total += raised.Step);
        Command<RaiseTally>(raise => Persist(raise, raised => Sender.Tell(total += raised.Step)));
    }
}

internal sealed class TallySerializer(ExtendedActorSystem system) : ManifestSerializer(system, SerializerId.FirstUnlisted, Forms)
{
    public static readonly IReadOnlyList<MessageForm> Forms =
        [MessageForm.Of<RaiseTally>("raise/1", raise => new CanonicalWriter().Text(raise.Name).I64(raise.Step).ToArray(), Read)];

    private static RaiseTally Read(byte[] bytes)
    {
        var reader = new CanonicalReader(bytes);
        return new RaiseTally(reader.Text(100), reader.I64());
    }
}

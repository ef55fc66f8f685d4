namespace Vivim.Actors.Settings;

/// <summary>An address to listen on.</summary>
public sealed record HostPort(string Host, int Port)
{
    public override string ToString() => $"{Host}:{Port}";
}

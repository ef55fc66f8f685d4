using System.Net;
using System.Net.Sockets;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;

namespace Vivim.Transport.Tor;

/// <summary>The sockets between a node and its Tor daemon. None of them needs a name to be resolved.</summary>
internal static class TorSockets
{
    private const string UnixPrefix = "unix:";

    /// <summary>Tor runs as another user. The socket's folder decides who gets at it.</summary>
    private const UnixFileMode OpenToAll = UnixFileMode.UserRead | UnixFileMode.UserWrite
        | UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <summary>Reads <c>IP:PORT</c> or <c>unix:PATH</c>, as torrc writes them.</summary>
    /// <returns>Null if the text is neither.</returns>
    public static EndPoint? Parse(string text)
    {
        if (!text.StartsWith(UnixPrefix, StringComparison.Ordinal))
        {
            // IPEndPoint also reads "9050" as an IPv4 address.
            return text.Contains(':', StringComparison.Ordinal) && IPEndPoint.TryParse(text, out var endPoint)
                ? endPoint
                : null;
        }

        try
        {
            return new UnixDomainSocketEndPoint(Path.GetFullPath(text[UnixPrefix.Length..]));
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>The inverse of <see cref="Parse"/>.</summary>
    public static string Format(EndPoint? endPoint) =>
        endPoint is UnixDomainSocketEndPoint ? $"{UnixPrefix}{endPoint}" : $"{endPoint}";

    /// <param name="setting">The setting that names the end point.</param>
    /// <exception cref="AttemptException">Tor does not answer.</exception>
    public static async Task<Stream> Connect(EndPoint endPoint, string setting, CancellationToken cancellation)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(endPoint, cancellation);
            return Tcp.StreamOf(socket);
        }
        catch (Exception e)
        {
            socket?.Dispose();
            if (e is not SocketException failure) throw;
            var problem = failure.SocketErrorCode == SocketError.AccessDenied
                ? $"this user may not open Tor's socket {Format(endPoint)}: add it to Tor's group"
                : $"the Tor daemon does not answer at {Format(endPoint)}: start it, or change {setting}";
            throw new AttemptException(DialCause.Proxy, problem);
        }
    }

    /// <exception cref="IOException">The end point cannot be bound.</exception>
    public static Socket Listen(EndPoint endPoint)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
            var path = endPoint is UnixDomainSocketEndPoint ? $"{endPoint}" : null;
            if (path is not null && IsAbandoned(endPoint, path)) File.Delete(path);
            socket.Bind(endPoint);
            if (path is not null && !OperatingSystem.IsWindows()) File.SetUnixFileMode(path, OpenToAll);
            socket.Listen();
            return socket;
        }
        catch (Exception e) when (e is SocketException or UnauthorizedAccessException or IOException)
        {
            socket?.Dispose();
            throw new IOException($"{Format(endPoint)} cannot be bound: {e.Message}: change vivim.peers.tor.target", e);
        }
    }

    /// <summary>A killed node leaves its socket behind. A file with content is somebody else's.</summary>
    private static bool IsAbandoned(EndPoint endPoint, string path)
    {
        if (new FileInfo(path) is not { Exists: true, Length: 0 }) return false;
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            probe.Connect(endPoint);
            return false;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.ConnectionRefused;
        }
    }
}

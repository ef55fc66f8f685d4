using Vivim.Actors.Settings;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Addressing;

/// <summary>Reads settings that list multiaddrs.</summary>
internal static class AddressSettings
{
    /// <param name="allowed">Describes the addresses that fit, for the error.</param>
    /// <exception cref="SettingsException">An address is malformed, or does not fit.</exception>
    public static List<Multiaddr> Addresses(
        this SettingsReader reader, string key, string allowed, Predicate<Multiaddr> fits)
    {
        try
        {
            var addresses = reader.List(key).Select(Multiaddr.Parse).ToList();
            return addresses.TrueForAll(fits) ? addresses : throw reader.Wrong(key, reader.Text(key), allowed);
        }
        catch (FormatException e)
        {
            throw reader.Wrong(key, reader.Text(key), $"{allowed} ({e.Message})");
        }
    }
}

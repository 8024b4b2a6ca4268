using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Vectors;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using static AkkaKv.Tests.Keyspace.VectorSets.SampleVectorSet;

namespace AkkaKv.Tests.Keyspace.VectorSets;

public sealed class VectorSetRdbFormatTests
{
    // Redis 8.8's DUMP payload, in Base64, of the unquantized vector set that this class's first test builds.
    private const string Floats =
        """
        B4G95y2iux60AAIFAgYCRAACAgUCZTYFAAUU/PtcP/z7XD6oUhO+/PvcvqhSEz0CCgIHAoABAAAAAgQCCAIGAgUCAgIEAoE/Va82AAAAAgKBGQISAkDebEsFAmU1BQd7Im4iOjV9BRSmvmQ/MT+JPgAAAADr/ra+
        6/42PQILAgYCgAEAAAACBQIIAgUCBAICAgcCAQKBP5kUIQAAAAQCgaoqP4FAsxByBQJlNAUABRSJNGM/ZmeqPok0Y76JNGO+iTRjPQILAgUCgAEAAAACBQIIAgQCAgIBAgYCBwKBP4XOJgAAAAICgeAjQANAkDjY
        BQJlMwUHeyJuIjozfQUUJfQSPyX0kj4x8EO/AAAAADHwQz0CCwIEAoABAAAAAgUCCAICAgECBQIGAgcCgT9eUiAAAAABAoEDA+ATQKc8ggUCZTEFB3sibiI6MX0FFImVsT4nMAU/iZWxvomVMT+JlbE9AgsCAgKA
        AQAAAAIFAggCAQIEAgUCBgIHAoE/Va82AAAABAKAQDiFYAUCZTAFAAUUAAAAAAhX5D4AAAAACFdkPwU6mD0CCgIBAoABAAAAAgQCCAICAgQCBQIGAoE/mRQhAAAAAwKBP4445EBXQgsADgBGZ5UsBITI4g==
        """;

    private const string Bytes =
        """
        B4G95y2iux60AAIFAgYCRAECAgUCZTYFAAUFfyDrwAUCCgIHAoABAAAAAgQCCAIGAgUCAgIEAoE/VZKwAAAAAgKBP1z7/EDebEsFAmU1BQd7Im4iOjV9BQV/JgDNBgIPAgYCgAEAAAECBQIIAgUCBAICAgcCAQKB
        P5kquQAAAAQCAQIEAgUCgT0OEsAAAAAAAoE/ZL6mQLMQcgUCZTQFAAUFfzDg4AgCGQIFAoABAAAEAgUCCAIEAgICAQIGAgcCgT+FreQAAAACAgICBAIBAgYCgT+FreQAAAAAAgACBAIAAgACBAIAAgACBAIAAoE/
        YzSJQJA42AUCZTMFB3sibiI6M30FBV8wgQAIAgsCBAKAAQAAAAIFAggCAgIBAgUCBgIHAoE/XcJrAAAAAQKBP0PwMUCnPIIFAmUxBQd7Im4iOjF9BQVAX8B/EAILAgICgAEAAAACBQIIAgECBAIFAgYCBwKBP1WS
        sAAAAAQCgT8xlYlAOIVgBQJlMAUABQUAQAB/CwIOAgECgAEAAAECBAIIAgICBAIFAgYCgT+ZKrkAAAADAgECBAIFAoE/ha3kAAAAAAKBP2RXCEBXQgsADgAwgZIjUpQSIw==
        """;

    private const string Bits =
        """
        B4G95y2iux60AAIFAgYCRAICAgUCZTYFAAUIEwAAAAAAAAACCgIHAoABAAAAAgQCCAIGAgQCBQICAoE+zMzNAAAAAwKBQAJnQEDebEsFAmU1BQd7Im4iOjV9BQgTAAAAAAAAAAIKAgYCgAEAAAACBAIIAgQCBQIC
        AgcCgT7MzM0AAAACAoFAAmBAQLMQcgUCZTQFAAUIEwAAAAAAAAACDwIFAoABAAABAgUCCAIEAgYCBwICAgECgT9MzM0AAAAEAgECBAICAoE+zMzNAAAAAAKBdiJBgECQONgFAmUzBQd7Im4iOjN9BQgTAAAAAAAA
        AAILAgQCgAEAAAACBQIIAgICAQIFAgYCBwKBP0zMzQAAAAECgQgFAAVApzyCBQJlMQUHeyJuIjoxfQUIGwAAAAAAAAACDwICAoABAAABAgUCCAIBAgQCBgIHAgUCgT7MzM0AAAAAAgECBAIFAoE+zMzNAAAAAAKB
        QAKLQEA4hWAFAmUwBQAFCBoAAAAAAAAAAgkCAQKAAQAAAAIDAggCAgIEAgUCgT9MzM0AAAABAoE2ZQIFQFdCCwAOAOtDCh/qgTsx
        """;

    private const string Reduced =
        """
        B4G95y2iux60AAIDAgYCRAECAwIFBcMYPAQu+eQ+LuANAwC+oBfAB8AnQA8gAwHkPgUCZTYFAAUDKUl/Ag4CBwKAAQAAAQIEAggCBgIEAgICBQKBP1PavAAAAAICAQIEAgYCgTxdfIAAAAAAAoE/VfArQMk2WQUC
        ZTUFB3sibiI6NX0FA0VTfwIPAgYCgAEAAAECBQIIAgUCBAICAgcCAQKBP5WZPwAAAAQCAQIEAgcCgTxdfIAAAAAAAoE/QtQjQKSJJAUCZTQFAAUDPS1/AgsCBQKAAQAAAAIFAggCBAICAgECBgIHAoE/h9VFAAAA
        AgKBP1uDzECBV8wFAmUzBQd7Im4iOjN9BQML338CCwIEAoABAAAAAgUCCAICAgECBQIGAgcCgT91J8YAAAABAoE/dxWTQIG8+wUCZTEFB3sibiI6MX0FA3+SOwILAgICgAEAAAACBQIIAgECBAIFAgYCBwKBP1Pa
        vAAAAAQCgT82caRAFpqnBQJlMAUABQN/jt8CCgIBAoABAAAAAgQCCAICAgQCBQIGAoE/lZk/AAAAAwKBPzs3J0A55zgADgCQ+xL6vH4mww==
        """;

    [Theory]
    [InlineData(Quantization.None, false, 0.8257337510585785)]
    [InlineData(Quantization.Q8, false, 0.8283793926239014)]
    [InlineData(Quantization.Binary, false, 0.7999999970197678)]
    [InlineData(Quantization.Q8, true, 0.7994266450405121)]
    public void A_payload_of_Redis_has_the_same_bits_and_scores_and_keeps_its_links(Quantization quantization, bool isReduced, double bestScore)
    {
        using var set = new SampleVectorSet(new VectorSetParameters(isReduced ? 3 : 5, quantization, M: 4, isReduced ? 5 : 0));
        for (var number = 0; number < 7; number++)
        {
            set.Editor.Add(Name(number), Given([number, 1.5f, -(number * number % 5), 3 - number, 0.25f]), ef: 200,
                Encoding.ASCII.GetBytes(number % 2 == 1 ? $"{{\"n\":{number}}}" : ""));
        }

        set.Editor.Remove("e2"u8);

        Assert.True(
            DumpPayload.TryLoad(Convert.FromBase64String(isReduced ? Reduced : ((string[])[Floats, Bytes, Bits])[(int)quantization]), set.Database, "redis"u8));
        var loaded = set.Database.Find("redis"u8);
        Assert.Equal(DataDigest.OfValue(set.Entry), DataDigest.OfValue(loaded));
        Assert.Equal(bestScore, 1.0 - (loaded.ReadVectorSet().Search(Given([1, 2, 3, 4, 5]), ef: 3).DistanceAt(0) / 2.0));
        Assert.Equal((7, 3, 5), (loaded.ReadVectorSet().Insertions, loaded.ReadVectorSet().AttributeCount, loaded.ReadVectorSet().ElementAt(2).LinkCount(0)));

        float[] Given(float[] vector)
        {
            var reduced = new float[3];
            VectorProjection.Apply(vector, reduced);
            return isReduced ? reduced : vector;
        }
    }

    [Fact]
    public void A_restored_set_follows_the_original_link_for_link()
    {
        using var set = new SampleVectorSet(new VectorSetParameters(8, Quantization.Q8, M: 4), guarded: true);
        set.Fill(300);
        for (var number = 0; number < 300; number += 3)
        {
            set.Editor.Remove(Name(number));
        }

        Assert.True(DumpPayload.TryLoad(Dump(set.Entry), set.Database, "restored"u8));
        for (var number = 0; number < 300; number++)
        {
            var vector = set.NextVector();
            foreach (var key in (byte[][])[[.. "set"u8], [.. "restored"u8]])
            {
                var editor = set.Database.EditVectorSet(set.Database.Find(key));
                _ = number % 2 == 0 ? editor.Remove(Name(number)) : editor.Add(Name(number), vector, ef: 10);
            }
        }

        Assert.Equal(Dump(set.Entry), Dump(set.Database.Find("restored"u8)));
    }

    [Theory]
    [InlineData("0205020802050204020202070201", "0205020802050204020202070206", "a link to the node itself")]
    [InlineData("0205020802050204020202070201", "0205020802050204020202070207", "a link twice")]
    [InlineData("0205020802050204020202070201", "0205020802050204020202070203", "a link to no node")]
    [InlineData("020402080206020502020204", "020402080206020502010204", "a link in one direction")]
    [InlineData("0205020802050204", "0205020402050204", "more links than room")]
    [InlineData("020A0207", "020A0206", "an id twice")]
    [InlineData("020A0207", "020B0207", "a wrong count of numbers")]
    [InlineData("05026536", "05026535", "a name twice")]
    [InlineData("7F20EBC005", "7F2080C005", "a component of -128")]
    [InlineData("020502060244", "020602060244", "vectors shorter than the dimensions")]
    [InlineData("020502060244", "020502070244", "a missing element")]
    [InlineData("02440102", "02440302", "an unknown quantization")]
    public void A_damaged_payload_is_refused_and_leaves_nothing(string original, string damaged, string damage)
    {
        using var store = new KeyValueStore(1, hashSeed: 1, guarded: true);
        var payload = Convert.ToHexString(Convert.FromBase64String(Bytes));
        Assert.Contains(original, payload, StringComparison.Ordinal);
        Assert.False(DumpPayload.TryLoad(Convert.FromHexString(payload.Replace(original, damaged, StringComparison.Ordinal)), store[0], "set"u8), damage);
        Assert.Equal(0, store.UsedMemory);
    }
}
